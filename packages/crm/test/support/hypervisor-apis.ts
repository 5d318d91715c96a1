/** The parts of the HTTPS APIs of Proxmox VE and vCenter that switch one virtual machine. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { makeCertificate } from '@holdfast/certificates';
import type { Test } from 'tap';

export const LOGIN = { user: 'fence@site', password: 'tea & $cake=1' } as const;
export const MACHINE_NAME = 'shop one';

type Machine = { isOn: boolean };
type Request = { route: string; query: URLSearchParams; body: string } & Pick<
  IncomingMessage,
  'headers'
>;
type Response = readonly [status: number, body?: unknown];
export type HypervisorApi = (request: Request, machine: Machine) => Response;

/** The machine has the ID 101, and runs on the second of two hosts. */
export const proxmoxApi: HypervisorApi = ({ route, headers, body }, machine) => {
  const path = route.replace('/api2/json', '');
  if (path === 'POST /access/ticket') return proxmoxLogin(new URLSearchParams(body));
  if (!String(headers.cookie).split(/; ?/).includes('PVEAuthCookie=ticket')) return [401];
  const [, action] = /^POST \/nodes\/pve2\/qemu\/101\/status\/(start|stop)$/.exec(path) ?? [];
  if (action !== undefined && headers['csrfpreventiontoken'] === 'token') {
    machine.isOn = action === 'start';
    return [200, { data: 'UPID:pve2' }];
  }
  const vm = { vmid: 101, name: MACHINE_NAME, status: machine.isOn ? 'running' : 'stopped' };
  const data = new Map<string, unknown>([
    ['GET /nodes', [{ node: 'pve1' }, { node: 'pve2' }]],
    ['GET /nodes/pve1/qemu', []],
    ['GET /nodes/pve2/qemu', [vm]],
    ['GET /nodes/pve2/qemu/101/status/current', vm],
  ]).get(path);
  return data === undefined ? [500, { data: null }] : [200, { data }];
};

function proxmoxLogin(form: URLSearchParams): Response {
  return form.get('username') === LOGIN.user && form.get('password') === LOGIN.password
    ? [200, { data: { ticket: 'ticket', CSRFPreventionToken: 'token' } }]
    : [401, { data: null }];
}

const BASIC = `Basic ${Buffer.from(`${LOGIN.user}:${LOGIN.password}`).toString('base64')}`;
const DENIED = [401, { value: { messages: [{ default_message: 'Login required.' }] } }] as const;

export const vcenterApi: HypervisorApi = ({ route, headers, query }, machine) => {
  if (route === 'POST /rest/com/vmware/cis/session')
    return headers.authorization === BASIC ? [200, { value: 'session' }] : DENIED;
  if (headers['vmware-api-session-id'] !== 'session') return DENIED;
  switch (route) {
    case 'GET /rest/vcenter/vm': {
      const state = machine.isOn ? 'POWERED_ON' : 'POWERED_OFF';
      const all = [{ vm: 'vm-7', name: MACHINE_NAME, power_state: state }];
      return [
        200,
        { value: all.filter(({ name }) => name === (query.get('filter.names') ?? name)) },
      ];
    }
    case 'POST /rest/vcenter/vm/vm-7/power/start':
    case 'POST /rest/vcenter/vm/vm-7/power/stop':
      machine.isOn = route.endsWith('start');
      return [200];
    default:
      return [route === 'DELETE /rest/com/vmware/cis/session' ? 200 : 404];
  }
};

export type ServedHypervisor = {
  readonly address: string;
  /** The server's self-signed certificate. */
  readonly cert: string;
  readonly machine: Machine;
  readonly routes: readonly string[];
};

export async function serveHypervisor(t: Test, api: HypervisorApi): Promise<ServedHypervisor> {
  const subject = { commonName: 'hypervisor', days: 1, ipv4Address: '127.0.0.1' };
  const identity = makeCertificate(subject, new Date().getTime());
  const machine = { isOn: true };
  const routes: string[] = [];
  const server = createServer(identity, (request, response) => {
    const { method = '', url = '', headers } = request;
    const { pathname, searchParams: query } = new URL(url, 'https://127.0.0.1');
    const route = `${method} ${pathname}`;
    routes.push(route);
    void text(request).then((body) => {
      const [status, result] = api({ route, query, headers, body }, machine);
      response.writeHead(status).end(JSON.stringify(result));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { address: `127.0.0.1:${port}`, cert: identity.cert, machine, routes };
}
