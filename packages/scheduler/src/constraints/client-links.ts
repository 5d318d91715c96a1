/**
 * Keeps an address or a guest with `follow-link` off the nodes whose link is worse than that of another node.
 *
 * A ban is needed to overcome stickiness and manual moves, but it must not stop an address that has nowhere else to go.
 * Only the assignment shows whether it has, so the assignment is repeated without the bans that left it unassigned.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  addNodeScore,
  CLIENT_LINK_PREFIX,
  type ClientLinkState,
  clientLinkState,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  followsLink,
  hasAvailableNodeStatus,
  isProgram,
  isUsableClientLink,
  linkedResources,
  primitivesOf,
  resourceStatusTargetRole,
  retriableFailureBans,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';

type LinkBan = {
  readonly key: string;
  readonly address: ClusterResource;
  readonly node: ClusterNode;
  /** False if the link has merely failed recently. */
  readonly isDown: boolean;
  /** Whether `failure-retry` will clear a node that has a link as soon as the service has stopped. */
  readonly awaitsRetry: boolean;
};

/** Returns the bans, except for those whose key is in `waived`. */
export function findLinkBans(cluster: Cluster, waived: readonly string[]): readonly LinkBan[] {
  if (!cluster.nodes.some(hasLinkProblem) && !hasSilentNode(cluster)) return [];
  return linkedResources(cluster.resources)
    .filter((each) => followsLink(each) && isMeantToRun(each))
    .flatMap((address) => bansOf(cluster, address))
    .filter(({ key }) => !waived.includes(key));
}

export function applyLinkBans(bans: readonly LinkBan[]): void {
  for (const { address: resource, node } of bans)
    addNodeScore(topAncestorOf(resource), node, MINUS_INFINITY, { kind: 'client-link', resource });
}

/** Returns the keys of the bans to waive after an assignment. A link that has returned is better than a dead one. */
export function futileLinkBans(cluster: Cluster, bans: readonly LinkBan[]): readonly string[] {
  const futile = bans.filter(({ address, awaitsRetry, isDown }) =>
    isDown ? !awaitsRetry && servesNobody(cluster, address) : hasUnassignedPart(cluster, address),
  );
  const mild = futile.filter(({ isDown }) => !isDown);
  return (mild.length > 0 ? mild : futile).map(({ key }) => key);
}

/** Returns true if the address has no node, or if it would move without any of the programs that now run with it. */
function servesNobody(cluster: Cluster, address: ClusterResource): boolean {
  const programs = tiedParts(cluster, address).filter(
    (each) => isProgram(each) && each.active.length > 0,
  );
  return isUnassigned(address) || (programs.length > 0 && programs.every(isUnassigned));
}

/** Returns true if the address, or a resource that is tied to it and should run, has no node. */
function hasUnassignedPart(cluster: Cluster, address: ClusterResource): boolean {
  return tiedParts(cluster, address).some(isUnassigned);
}

function tiedParts(cluster: Cluster, address: ClusterResource): readonly ClusterResource[] {
  return tiedResources(cluster)(address)
    .filter(({ variant }) => variant === 'primitive' || variant === 'group')
    .flatMap(primitivesOf)
    .filter(isMeantToRun);
}

function isUnassigned({ assigned }: ClusterResource): boolean {
  return assigned === undefined;
}

export function isMeantToRun(resource: ClusterResource): boolean {
  return resource.isManaged && resourceStatusTargetRole(resource) !== 'Stopped';
}

function hasLinkProblem({ attributes }: ClusterNode): boolean {
  for (const [name, value] of attributes)
    if (value !== 'up' && name.startsWith(CLIENT_LINK_PREFIX)) return true;
  return false;
}

/** Returns true if one member has published its links, and another one has not. */
function hasSilentNode({ nodes }: Cluster): boolean {
  const members = nodes.filter(({ isOnline }) => isOnline);
  return members.some(hasLinkState) && !members.every(hasLinkState);
}

function hasLinkState({ attributes }: ClusterNode): boolean {
  for (const name of attributes.keys()) if (name.startsWith(CLIENT_LINK_PREFIX)) return true;
  return false;
}

/** A node that has just joined publishes its link before its probe ends. One that never does is assumed to have a link. */
function assumedLinkState(address: ClusterResource, node: ClusterNode): ClientLinkState {
  const isJoining = address.active.length > 0 && node.isOnline && !address.known.has(node);
  return clientLinkState(address, node) ?? (isJoining ? 'unsettled' : 'up');
}

function bansOf(cluster: Cluster, address: ClusterResource): readonly LinkBan[] {
  const usable = cluster.nodes.filter(
    (node) => hasAvailableNodeStatus(node) && isUsableClientLink(clientLinkState(address, node)),
  );
  const hasSteadyNode = usable.some((node) => clientLinkState(address, node) === 'up');
  const members = primitivesOf(topAncestorOf(address));
  return cluster.nodes.flatMap((node) => {
    const state = assumedLinkState(address, node);
    const isDown = state === 'down';
    const isHere = members.some(({ active }) => active.includes(node));
    if (isDown ? usable.length === 0 : state === 'up' || isHere || !hasSteadyNode) return [];
    const awaitsRetry = isDown && hasRetriableBan(cluster, address, usable);
    return { key: `${address.id} ${node.name}`, address, node, isDown, awaitsRetry };
  });
}

function hasRetriableBan(
  cluster: Cluster,
  address: ClusterResource,
  nodes: readonly ClusterNode[],
): boolean {
  if (cluster.failures.length === 0) return false;
  const tied = tiedResources(cluster)(address).flatMap(primitivesOf);
  return retriableFailureBans(cluster).some(
    ({ resource, node, isNotInstalled }) =>
      !isNotInstalled &&
      nodes.some(({ name }) => name === node) &&
      tied.some(({ xmlId }) => xmlId === resource),
  );
}
