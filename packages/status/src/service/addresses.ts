/** Finds the floating addresses, the state of their links, and the resources that are tied to them. */
import { isAddressAgent, isGuestAgent } from '@holdfast/base';
import { metaOption } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { mandatoryDependencies } from '../outage/dependencies.ts';
import { primitivesOf, topAncestorOf } from '../read/meta-attributes.ts';
import { instanceParameters } from '../read/parameters.ts';

/** The ID of an address or a guest follows this prefix. The value of the transient attribute is a `ClientLinkState`. */
export const CLIENT_LINK_PREFIX = '#link-';

/**
 * - `returned`: the link works again, but has failed recently.
 * - `unsettled`: the link has just changed, and the same may be about to happen to the other nodes.
 */
const LINK_STATES = ['up', 'returned', 'unsettled', 'down'] as const;

export type ClientLinkState = (typeof LINK_STATES)[number];

/**
 * The ID of an address or a guest follows this prefix. The transient attribute exists only while the node reaches no
 * other node on the clients' network. Its value is a `Separation`: the gateway's address, or else the `kind`.
 */
export const SEPARATION_PREFIX = '#separated-';

export type Separation =
  /** The gateway responds to another node, but not to this one, whose link is therefore `down`. */
  | { readonly kind: 'cut-off'; readonly gateway: string }
  /** No gateway responds to any node, or there is none. */
  | { readonly kind: 'no-gateway' }
  /** A gateway responds to this node, and has not singled out another. */
  | { readonly kind: 'has-gateway' };

export { isAddressAgent };

export function isLinkedAgent(agent: ClusterResource['agent']): boolean {
  return isAddressAgent(agent) || isGuestAgent(agent);
}

/** Returns the addresses that run on one node at a time. */
export function floatingAddresses(
  resources: readonly ClusterResource[],
): readonly ClusterResource[] {
  return linkedResources(resources).filter(({ agent }) => isAddressAgent(agent));
}

/** Returns the floating addresses and the guests. Another provider's agent may not use a local interface. */
export function linkedResources(resources: readonly ClusterResource[]): readonly ClusterResource[] {
  return resources
    .filter(({ variant }) => variant === 'primitive' || variant === 'group')
    .flatMap(primitivesOf)
    .filter(({ agent, isRemoved }) => !isRemoved && isLinkedAgent(agent))
    .filter(({ agent }) => /^(holdfast|heartbeat)$/.test(agent?.provider ?? ''));
}

export function addressParameters(
  cluster: Cluster,
  address: ClusterResource,
  node = address.active[0],
): { readonly ip: string; readonly nic: string | undefined } {
  const parameters = instanceParameters(cluster, address, node);
  const [ip = ''] = (parameters.get('ip') ?? parameters.get('ipv6addr') ?? '').split('/');
  return { ip, nic: parameters.get('nic')?.replace(/:.*/, '') || undefined };
}

export function followsLink({ meta }: ClusterResource): boolean {
  return metaOption(meta, 'follow-link');
}

/** Returns undefined if the node is offline or has no interface for the address. */
export function clientLinkState(
  { xmlId }: ClusterResource,
  node: ClusterNode,
): ClientLinkState | undefined {
  const value = node.attributes.get(`${CLIENT_LINK_PREFIX}${xmlId}`);
  return node.isOnline && !node.isUnclean ? LINK_STATES.find((each) => each === value) : undefined;
}

export function formatSeparation(separation: Separation): string {
  return separation.kind === 'cut-off' ? separation.gateway : separation.kind;
}

export function separationOf(address: ClusterResource, node: ClusterNode): Separation | undefined {
  const value = node.attributes.get(`${SEPARATION_PREFIX}${address.xmlId}`);
  if (value === undefined || clientLinkState(address, node) === undefined) return undefined;
  return value === 'no-gateway' || value === 'has-gateway'
    ? { kind: value }
    : { kind: 'cut-off', gateway: value };
}

export function isUsableClientLink(state: ClientLinkState | undefined): boolean {
  return state === 'up' || state === 'returned';
}

/** Returns a function that lists the top-level resources that mandatory constraints tie to a resource, nearest first. */
export function tiedResources(
  cluster: Cluster,
): (resource: ClusterResource) => readonly ClusterResource[] {
  const neighbors = new Map<ClusterResource, ClusterResource[]>();
  for (const { needed, dependent } of mandatoryDependencies(cluster)) {
    const tops = [...needed.resources, ...dependent.resources].map(topAncestorOf);
    for (const top of tops)
      neighbors.set(top, [...new Set([...(neighbors.get(top) ?? []), ...tops])]);
  }
  return (resource) => {
    const found = new Set([topAncestorOf(resource)]);
    for (const top of found) for (const next of neighbors.get(top) ?? []) found.add(next);
    return [...found];
  };
}

/** Returns those of `nodes` that clients reach. A clone runs everywhere, but its clients come to a floating address. */
export function reachedNodes(
  cluster: Cluster,
  resource: ClusterResource,
  nodes: readonly ClusterNode[],
): readonly ClusterNode[] {
  if (nodes.length < 2) return nodes;
  const holders = floatingAddresses(tiedResources(cluster)(resource)).flatMap(
    ({ active }) => active,
  );
  const reached = nodes.filter((node) => holders.includes(node));
  return reached.length > 0 ? reached : nodes;
}
