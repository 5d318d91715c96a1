/** Runs Debian's fence_pve and fence_vmware_rest against simulated APIs, with the parameters that setup chooses. */
import { join } from 'node:path';
import { milliseconds, nodeName } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import type { FenceDeviceSetup, SetupAnswers } from '@holdfast/bootstrap';
import { fenceDeviceParametersFor } from '@holdfast/fencing';
import {
  hypervisorDevices,
  missingHypervisorFiles,
} from '#src/commands/cluster/setup/fence/hypervisor.js';
import { testFenceLogins } from '#src/commands/cluster/setup/fence/login.js';
import type { CrmShell } from '#src/core/shell.js';
import { runLocalFenceAgent } from '#src/host/local-agents.js';
import t from 'tap';
import {
  LOGIN,
  MACHINE_NAME,
  proxmoxApi,
  serveHypervisor,
  vcenterApi,
} from '../../../support/hypervisor-apis.js';

const target = nodeName('haone');
const root = t.testdir();
const skip = missing({ packages: ['fence-agents'], root: true });

async function exitCodeOf(device: FenceDeviceSetup, action: string): Promise<number> {
  const run = {
    device: device.id,
    agent: device.agent,
    action,
    target,
    timeoutMs: milliseconds(60_000),
  };
  return (await runLocalFenceAgent(root, { ...run, ...fenceDeviceParametersFor(device, target) }))
    .code;
}

async function loginReport(device: FenceDeviceSetup): Promise<string> {
  let screen = '';
  const print = (text: string): string => (screen += text);
  const shell = { io: { out: print, err: print }, options: { root } } as unknown as CrmShell;
  await testFenceLogins(shell, target, [device]);
  return screen;
}

/** Queries the status in a mount namespace whose trust store is `directory`. */
async function statusTrusting(directory: string, device: FenceDeviceSetup): Promise<string> {
  const given = { ...fenceDeviceParametersFor(device, target).parameters, action: 'status' };
  const input = Object.entries(given).map(([name, value]) => `${name}=${value}\n`);
  const script = ['sh', '-c', 'mount --bind "$0" /etc/ssl/certs && exec "$1"'];
  const command = ['unshare', '--mount', ...script, directory, join('/usr/sbin', device.agent)];
  const { out, err } = await runProgram(command, {}, input.join(''));
  return out + err;
}

for (const [fence, api, plug, hint] of [
  // The action `list` of fence_pve 4.12 fails if the API returns the IDs as numbers.
  ['proxmox', proxmoxApi, '101', /does not work[^]*the machine 999/],
  ['vmware', vcenterApi, MACHINE_NAME, /does not work[^]*these machines: shop one/],
] as const) {
  void t.test(fence, { skip }, async (t) => {
    const { address, cert, machine, routes } = await serveHypervisor(t, api);
    const device = (changes: SetupAnswers = {}): FenceDeviceSetup => {
      const [found] = hypervisorDevices(target, {
        ...{ fence, 'fence-address': address, 'fence-plug': plug, 'fence-certificate': 'insecure' },
        ...{ 'fence-user': LOGIN.user, 'password-file': LOGIN.password, ...changes },
      });
      if (found === undefined) throw new Error(`${fence} has no device`);
      return found;
    };
    t.same(await missingHypervisorFiles(root, [device()]), []);

    const verifying = device({ 'fence-certificate': 'system' });
    t.match(await loginReport(verifying), /does not work[^]*a CA that every node trusts/);
    t.same(routes, [], 'an untrusted server receives no password');
    t.match(await statusTrusting(t.testdir({ 'ca-certificates.crt': cert }), verifying), /: ON/);

    const denied = await loginReport(device({ 'password-file': 'mistyped' }));
    t.match(denied, /Check the user, its password/);
    t.notMatch(denied, /mistyped|Traceback/);
    const unknown = device({ 'fence-plug': '999' });
    t.match(await loginReport(unknown), hint);
    t.equal(await exitCodeOf(unknown, 'off'), 1, 'an unknown machine does not count as off');

    t.match(await loginReport(device()), /reports that haone is on/);
    t.equal(await exitCodeOf(device(), 'monitor'), 0);
    t.same([await exitCodeOf(device(), 'off'), machine.isOn], [0, false]);
    t.equal(await exitCodeOf(device(), 'status'), 2);
    t.same([await exitCodeOf(device(), 'on'), machine.isOn], [0, true]);
  });
}
