/** Checks ports, and the interface for a floating address. */
import { isIP, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isInSubnet } from '@holdfast/base/addresses';
import type { Inspection } from './inspection.ts';
import { isProvided, otherResources } from './provided.ts';
import { type Endpoint, readKernelFile, readListeners } from './sockets.ts';
import { ownSockets } from './own-sockets.ts';

type Link = {
  readonly name: string;
  readonly subnets: readonly string[];
  readonly flags: readonly string[];
};
type LinkJson = {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly addr_info?: readonly { readonly local: string; readonly prefixlen: number }[];
};

/** Programs share the ports of SSDP, WS-Discovery, mDNS and LLMNR. */
export const SHARED_UDP_PORTS = [1900, 3702, 5353, 5355];

export function isWildcard(address: string): boolean {
  return address === '::' || address === '0.0.0.0';
}

export function ownAddresses(): readonly string[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  return all.flatMap(({ address, internal }) => (internal ? [] : address));
}

/** Returns this node's permanent address in the subnet of `ip`. */
export function ownAddressNear(ip: string, floating: readonly string[]): string | undefined {
  return Object.values(networkInterfaces())
    .flatMap((addresses = []) => addresses)
    .find(
      ({ address, cidr, internal }) =>
        !internal && !floating.includes(address) && isInSubnet(ip, cidr ?? ''),
    )?.address;
}

function overlaps(one: string, other: string): boolean {
  if (one === other || one === '::' || other === '::') return true;
  return (isWildcard(one) || isWildcard(other)) && isIP(one) === isIP(other);
}

export async function checkPort(
  inspection: Inspection,
  { protocol, address, port }: Endpoint,
): Promise<void> {
  const { request, host } = inspection;
  if (request.isActive || (protocol === 'udp' && SHARED_UDP_PORTS.includes(port))) return;
  const isRival = (each: Endpoint): boolean =>
    each.port === port && overlaps(each.address, address);
  const rival = (await inspection.listeners(protocol)).find(isRival);
  if (rival === undefined) return;
  const name = `${protocol.toUpperCase()} port ${port}`;
  const { stdout } = await host.run(['ss', '-Hlnp', `--${protocol}`, `sport = :${port}`]);
  const owner = await resourceWithSocket(inspection, rival.socket);
  if (owner !== undefined) {
    inspection.unknown.add(`${name} is in use by the resource ${owner}`);
    return;
  }
  // A resource that has stopped since the listeners were read has no processes that could claim its socket.
  if (!(await readListeners(protocol)).some(isRival)) return;
  const [, holder = 'another program'] = /users:\(\("([^"]+)/.exec(stdout) ?? [];
  inspection.problem('port-in-use', `${name} is in use by ${holder}`);
}

/** A resource may have started since the request was made, and its processes are known only after its first monitor. */
async function resourceWithSocket(
  { request, host }: Inspection,
  socket: string,
): Promise<string | undefined> {
  if (host.mayBeRunning(request.op.resource)) return request.op.resource;
  for (const { op } of request.resources)
    if ((await ownSockets(host, host.processesOf(op.resource))).has(socket)) return op.resource;
  return undefined;
}

/** Checks an address on which the service would listen. */
export async function checkLocalAddress(inspection: Inspection, ip: string): Promise<void> {
  if (
    isWildcard(ip) ||
    ip.startsWith('127.') ||
    isProvided(inspection.request, ['ip', 'ipv6addr'], ip)
  )
    return;
  if (connectedLinks().some((link) => hasAddress(link, ip))) return;
  if ((await readKernelFile(`/proc/sys/net/ipv${isIP(ip)}/ip_nonlocal_bind`)).startsWith('1'))
    return;
  inspection.problem(
    'address-missing',
    `the service listens on ${ip}, which is not an address of this node`,
  );
}

/** Returns the interfaces that have a link and an address. This needs no child process. */
function connectedLinks(): readonly Link[] {
  return Object.entries(networkInterfaces()).map(([label, addresses = []]) => ({
    name: label.replace(/:.*/, ''),
    subnets: addresses.flatMap(({ cidr }) => cidr ?? []),
    flags: ['UP'],
  }));
}

async function queryIp<Entry>(
  { host }: Inspection,
  ...args: readonly string[]
): Promise<readonly Entry[]> {
  const { stdout, failure } = await host.run(['ip', '-json', ...args]);
  if (failure !== undefined) throw new Error(failure);
  // A host always has an interface, but it may have no route.
  if (stdout === '' && args[0] !== 'route') throw new Error(`ip ${args.join(' ')} printed nothing`);
  return JSON.parse(stdout || '[]') as readonly Entry[];
}

function hasAddress({ subnets }: Link, ip: string): boolean {
  return subnets.some((subnet) => subnet.startsWith(`${ip}/`));
}

function isOnLink({ subnets }: Link, ip: string): boolean {
  return subnets.some((subnet) => !subnet.startsWith(`${ip}/`) && isInSubnet(ip, subnet));
}

async function findLink(
  inspection: Inspection,
  ip: string,
  nic: string | undefined,
): Promise<Link | undefined> {
  const fits = (link: Link): boolean =>
    nic === undefined ? isOnLink(link, ip) : link.name === nic;
  const connected = connectedLinks().find(fits);
  if (connected !== undefined) return connected;
  const links = (await queryIp<LinkJson>(inspection, 'address', 'show')).map(
    ({ ifname, flags, addr_info: addresses = [] }) => ({
      name: ifname,
      flags,
      subnets: addresses.map(({ local, prefixlen }) => `${local}/${prefixlen}`),
    }),
  );
  if (nic !== undefined || links.some(fits)) return links.find(fits);
  const routes = await queryIp<{ dev?: string; gateway?: string }>(inspection, 'route', 'get', ip);
  return links.find(({ name }) =>
    routes.some(({ dev, gateway }) => dev === name && gateway === undefined),
  );
}

export async function checkFloatingAddress(
  inspection: Inspection,
  ip: string,
  nic: string | undefined,
): Promise<void> {
  const link = await findLink(inspection, ip, nic);
  if (link === undefined) reportMissingLink(inspection, ip, nic);
  else if (!link.flags.includes('UP'))
    inspection.problem('link-down', `interface ${link.name} is down`);
  else if (link.flags.includes('NO-CARRIER'))
    inspection.problem(
      'link-down',
      `interface ${link.name} has no link (no carrier); check its cable`,
    );
  else await checkConnectedLink(inspection, link, ip);
}

function reportMissingLink(inspection: Inspection, ip: string, nic: string | undefined): void {
  const text =
    nic === undefined
      ? `no interface is in the subnet of ${ip}`
      : `interface ${nic} does not exist`;
  const provider = otherResources(inspection.request).find(
    ({ agent, parameters: { ip: other, cidr_netmask: prefix = '' } }) => {
      if (/^(iface-|wg-quick|openvpn)/.test(agent.type)) return true;
      if (nic !== undefined || other === undefined || !/^\d+$/.test(prefix)) return false;
      return isOnLink({ name: '', flags: [], subnets: [`${other}/${prefix}`] }, ip);
    },
  );
  if (provider === undefined) inspection.problem('interface-missing', text);
  else inspection.unknown.add(`${text}, but ${provider.resource} may change that`);
}

async function checkConnectedLink(inspection: Inspection, link: Link, ip: string): Promise<void> {
  const { name } = link;
  const others = connectedLinks().filter((each) => each.name !== name && each.name !== 'lo');
  const stray = others.find((each) => hasAddress(each, ip));
  if (stray !== undefined && !inspection.request.isActive)
    inspection.problem('address-in-use', `${ip} is already configured on ${stray.name}`);
  await inspection.guess('runs elsewhere', () => {
    const { request } = inspection;
    const isExpected =
      request.isActive || name === 'lo' || isProvided(request, ['ip', 'ipv6addr'], ip);
    if (hasAddress(link, ip) && !isExpected)
      inspection.problem(
        'address-in-use',
        `${ip} is already configured on ${name}, although another node has it`,
      );
  });
  if (
    isIPv6(ip) &&
    (await readKernelFile(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`)) !== '0\n'
  )
    inspection.problem('ipv6-disabled', `IPv6 is disabled on interface ${name}`);
  await inspection.guess('subnet', () => {
    const right = isOnLink(link, ip) ? undefined : others.find((each) => isOnLink(each, ip));
    if (right !== undefined)
      inspection.problem(
        'wrong-interface',
        `the subnet of ${ip} is on interface ${right.name}, not on ${name}`,
      );
  });
  if (isIPv6(ip) || otherResources(inspection.request).some(({ agent }) => agent.type === 'Route'))
    return;
  const routes = await readKernelFile('/proc/net/route');
  const checkRoute = (): void => {
    if (!/^\S+\t0{8}\t/m.test(routes))
      inspection.problem(
        'route-missing',
        `there is no default route, so clients in other subnets could not use ${ip}`,
      );
  };
  await inspection.guess('default route', checkRoute, routes.includes(`\n${name}\t00000000\t`));
}
