/**
 * Determines which copies of an address belong to the resource.
 *
 * A probe must find an address that an administrator added manually, so ownership cannot depend on whether the agent
 * added it. However, a stop that removed one of the node's own addresses would disconnect the node and get it fenced.
 */
import { isIP } from 'node:net';
import type { TimedAgentContext } from '@holdfast/agent';
import { canonicalAddress } from '@holdfast/base/addresses';
import {
  addressesInSubnetOf,
  type HostAddress,
  type HostNetwork,
  hostPrefix,
} from './host-addresses.ts';

type Runner = Pick<TimedAgentContext, 'run'>;

export type AddressPlace = {
  readonly ip: string;
  /** The interface name. If undefined, the interface in the address's subnet is used. */
  readonly nic: string | undefined;
  /** The prefix length. If undefined, the address is added as a host address, without a route to its subnet. */
  readonly prefix: number | undefined;
};

const LOOKUP_MS = 2000;

/**
 * Returns the copies of the address that belong to the resource. `recordedNic` is the interface on which an earlier
 * action found it.
 */
export function copiesOfResource(
  network: HostNetwork,
  { ip, nic }: AddressPlace,
  recordedNic: string | undefined,
): readonly HostAddress[] {
  const expected =
    nic === undefined ? addressesInSubnetOf(network, ip).map((each) => each.nic) : [nic];
  return network.addresses.filter((each) => {
    if (each.ip !== ip) return false;
    if (each.nic === recordedNic) return true;
    // A copy on the loopback interface usually belongs to a load balancer's direct routing.
    return expected.length === 0 ? each.nic !== 'lo' : expected.includes(each.nic);
  });
}

/**
 * Returns a message that explains why the address belongs to a node instead of a service, or undefined if there is no
 * such evidence.
 */
export async function findNodeClaim(
  context: Runner,
  network: HostNetwork,
  { ip, nic, prefix }: AddressPlace,
): Promise<string | undefined> {
  const owner = await findRingOwner(context, ip);
  if (owner !== undefined) return `${ip} is the ring address of ${owner}; choose an unused address`;
  const copies = network.addresses.filter((each) => each.ip === ip);
  const leased = copies.find(({ isDynamic }) => isDynamic);
  if (leased !== undefined)
    return `${ip} was assigned to ${leased.nic} by DHCP or SLAAC; choose an unused address`;
  // Without `nic` and `cidr_netmask`, the agent can add the address only if the node has another address in the
  // subnet.
  const needsSubnet = nic === undefined && prefix === undefined;
  const only = copies.find((each) => each.prefix < hostPrefix(ip) || each.peer !== undefined);
  if (only === undefined || !needsSubnet || addressesInSubnetOf(network, ip).length > 0)
    return undefined;
  return `${ip} is this node's only address in its subnet, on ${only.nic}; choose an unused address, or set nic and cidr_netmask if it is the service address`;
}

/** Returns the cluster node that has this address on any of its links. */
async function findRingOwner(context: Runner, ip: string): Promise<string | undefined> {
  const { stdout } = await context.run(['corosync-cmapctl', 'nodelist.node.'], {
    timeoutMs: LOOKUP_MS,
  });
  const entries = [
    ...stdout.matchAll(/^nodelist\.node\.(\d+)\.(name|ring\d+_addr) \(str\) = (\S+)$/gm),
  ];
  const links = entries.filter(([, , key]) => key !== 'name');
  const resolved = await Promise.all(links.map(([, , , host = '']) => resolve(context, host)));
  const [, position, , host] = links.find((_, index) => resolved[index]?.includes(ip)) ?? [];
  return entries.find(([, each, key]) => each === position && key === 'name')?.[3] ?? host;
}

async function resolve({ run }: Runner, host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [canonicalAddress(host)];
  const { stdout } = await run(['getent', 'ahosts', '--', host], { timeoutMs: LOOKUP_MS });
  return stdout.split('\n').map((line) => canonicalAddress(line.split(/\s/, 1).join('')));
}
