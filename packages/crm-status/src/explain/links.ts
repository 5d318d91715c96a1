/** Explains why a link is down, as far as this node can determine. */
import { RENUMBER_ADVICE } from '@holdfast/base';
import { silentMembers } from '@holdfast/findings';
import type { LinkRecord } from '@holdfast/ipc';
import type { HostInterface } from '../host-interfaces.ts';
import { type Answer, wayOut, type WayOut } from './explanation.ts';
import type { ClusterFacts } from './facts.ts';

export type LinkFault = { readonly reason: string; readonly way: WayOut };

/** Returns the problem with the interface that should have this address, or undefined if that interface is up. */
export function interfaceFault(
  interfaces: readonly HostInterface[],
  address: string,
  node: string,
): LinkFault | undefined {
  const found = interfaces.find(({ addresses }) => addresses.includes(address));
  if (found === undefined) {
    const first = `${RENUMBER_ADVICE}; otherwise, restore the address ${address} on ${node}`;
    return { reason: `no interface on ${node} has the address ${address}`, way: wayOut({ first }) };
  }
  const { name, state } = found;
  const subject = `${name} on ${node} (${address})`;
  if (state === 'down') {
    const way = wayOut({ node, command: `ip link set ${name} up` });
    return { reason: `${subject} is administratively down`, way };
  }
  const first = `reconnect ${name} on ${node} (cable, switch port); the link will then recover automatically`;
  return state === 'up'
    ? undefined
    : { reason: `${subject} has no carrier`, way: wayOut({ first }) };
}

/** Returns the first problem on the local side of this node's links to `peers`, if any. */
export function localLinkFault(
  facts: ClusterFacts,
  peers: readonly string[],
): LinkFault | undefined {
  return downLinks(facts, peers)
    .map((link) => localFaultOf(facts, link))
    .find((fault) => fault !== undefined);
}

function localFaultOf(
  { interfaces, cluster }: ClusterFacts,
  { state, localAddress }: LinkRecord,
): LinkFault | undefined {
  // The daemon reports only whether its address is usable. If the address is unusable, the host's interfaces show why.
  if (state !== 'no-interface' || interfaces === undefined || localAddress === '') return undefined;
  return interfaceFault(interfaces, localAddress, cluster.node);
}

export function downLinks(
  { cluster }: ClusterFacts,
  peers: readonly string[],
): readonly LinkRecord[] {
  return cluster.ring.links.filter(({ node, state }) => state !== 'up' && peers.includes(node));
}

/** Formats a link, such as `link 0 (10.0.0.2)`. */
export function linkText({ link, address }: LinkRecord): string {
  return address === '' ? `link ${link}` : `link ${link} (${address})`;
}

/** Explains a member that no link reaches, and what the cluster will do about it. */
export function explainSilentMember(facts: ClusterFacts, node: string): Answer {
  const links = downLinks(facts, [node]);
  const local = localLinkFault(facts, [node]);
  const { isFencing, isMaintenance } = facts.found.options;
  const recovery = isFencing
    ? 'fences it and recovers its resources'
    : 'recovers its resources without fencing it';
  const next = isMaintenance
    ? 'nothing is recovered in maintenance mode'
    : `a partition with quorum then ${recovery}`;
  return {
    state: `${node} is silent`,
    reason: local?.reason ?? `it is not responding on ${links.map(linkText).join(' or ')}`,
    notes: [
      `unless it responds within the token and consensus timeouts, it is declared lost; ${next}`,
    ],
    ways: local === undefined ? [] : [local.way],
    sinceMs: Math.max(0, ...links.map(({ sinceMs }) => sinceMs)) || null,
  };
}

/** Explains a failed link to a member. */
export function explainDownLink(facts: ClusterFacts, link: LinkRecord): Answer {
  const { node, sinceMs } = link;
  if (silentMembers(facts.cluster.ring).includes(node)) return explainSilentMember(facts, node);
  const local = localFaultOf(facts, link);
  const ask = wayOut({
    purpose: "check this link's cable, switch and firewall; to see the other end",
    node,
    command: 'crm status',
  });
  return {
    state: `link ${link.link} between ${facts.cluster.node} and ${node} is down; traffic is using another link`,
    reason: local?.reason ?? `${node} is not responding on ${linkText(link)}`,
    notes: [],
    ways: local === undefined ? [ask] : [local.way],
    sinceMs,
  };
}
