/**
 * Decides which copies of an address are the resource.
 *
 * A probe must find an address that an administrator has added by hand, so "the agent added it" is no criterion.
 * But a stop that removed one of the node's own addresses would cut the node off and get it fenced.
 */
import { isIP } from 'node:net';
import type { TimedAgentContext } from '@holdfast/agent';
import {
  addressesInSubnetOf,
  canonicalAddress,
  type HostAddress,
  type HostNetwork,
  hostPrefix,
} from './host-addresses.ts';

type Runner = Pick<TimedAgentContext, 'run'>;

export type AddressPlace = {
  readonly ip: string;
  /** Undefined: the interface that is in its subnet. */
  readonly nic: string | undefined;
  /** Undefined: the address alone, without a route to its subnet. */
  readonly prefix: number | undefined;
};

const LOOKUP_MS = 2000;

/** `recordedNic` is where an earlier action found the resource. */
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

/** Returns why the address belongs to a node instead of a service, or undefined if nothing shows that. */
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
  // With these parameters the agent could not add the address to a node that lacked it.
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
