/** Determines which nodes may borrow the addresses of a hot standby, without running the scheduler. */
import { MINUS_INFINITY } from '@holdfast/base';
import { placementPreferences } from '../location-preferences.ts';
import type { Cluster } from '../model/cluster.ts';
import { type ClusterNode, hasAvailableNodeStatus } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { heldWithDependents, intendedStops } from '../outage/intended-stops.ts';
import { keptOffNode } from '../outage/unable-nodes.ts';
import { effectiveFailCount } from '../read/fail-counts.ts';
import { everyResourcePart, primitivesOf, topAncestorOf } from '../read/meta-attributes.ts';
import { resourcesOfSet } from '../references.ts';
import { clientLinkState, tiedResources } from './addresses.ts';
import { type HotStandby, hotStandbyState, isInstanceRunning } from './hot-standby.ts';

/**
 * Returns the nodes that may borrow the addresses, in the order in which they do so. The `borrowers` already have a loan.
 * They stay eligible during maintenance, if the clients overload them, and if a refresh has erased the state of their
 * instances, because the next probe may wait for the fencing. They then come last, in the same order on every node.
 */
export function eligibleBorrowers(
  cluster: Cluster,
  standby: HotStandby,
  borrowers: readonly ClusterNode[] = [],
): readonly ClusterNode[] {
  const unmanaged = borrowers.filter((node) => isLoanUnmanaged(standby, node));
  return [...new Set([...managedBorrowers(cluster, standby, borrowers), ...unmanaged])];
}

/** Maintenance leaves a loan in place, as it does a resource. An administrator often enables it to repair the owner. */
export function isLoanUnmanaged({ addresses }: HotStandby, borrower: ClusterNode): boolean {
  return borrower.isMaintenance || addresses.some(isUnmanaged);
}

function isUnmanaged({ isManaged, active }: ClusterResource): boolean {
  return !isManaged || active.some(({ isMaintenance }) => isMaintenance);
}

function managedBorrowers(
  cluster: Cluster,
  standby: HotStandby,
  borrowers: readonly ClusterNode[],
): readonly ClusterNode[] {
  const { addresses } = standby;
  const clones = tiedResources(cluster)(standby.clone).filter(
    (top) => !primitivesOf(top).every((part) => addresses.includes(part)),
  );
  // Anything else that is tied to the addresses, such as a filesystem, must wait for the fencing, and they with it.
  if (clones.some(({ variant, isPromotable }) => variant !== 'clone' || isPromotable)) return [];
  const isStopped = intendedStops(cluster);
  const isMovable = (address: ClusterResource): boolean =>
    address.agent?.provider === 'holdfast' && !isUnmanaged(address) && !isStopped(address, 'start');
  if (!addresses.every(isMovable)) return [];
  const mayBegin = !clones.some(({ isMaintenance }) => isMaintenance);
  const able = cluster.nodes.filter(
    (node) =>
      (mayBegin || borrowers.includes(node)) &&
      hasAvailableNodeStatus(node) &&
      mayRunAll(cluster, addresses, node),
  );
  const isReady = (node: ClusterNode): boolean =>
    clones.every((clone) => hotStandbyState(clone, node) !== 'failing');
  const mayKeep = (node: ClusterNode): boolean =>
    borrowers.includes(node) &&
    clones.every((clone) => isInstanceRunning(clone, node) || isUnprobedOn(clone, node));
  return [...new Set([...able.filter(isReady), ...able.filter(mayKeep)])];
}

export function isUnprobedOn(resource: ClusterResource, node: ClusterNode): boolean {
  return !everyResourcePart([resource]).some(({ known }) => known.has(node));
}

/** An `unsettled` link counts, because the silence of the owner is enough to cause that state. */
function mayRunAll(
  cluster: Cluster,
  addresses: readonly ClusterResource[],
  node: ClusterNode,
): boolean {
  const isBanned = heldWithDependents(cluster, keptOffNode(cluster, node));
  return addresses.every(
    (address) =>
      clientLinkState(address, node) !== 'down' &&
      !isBanned(address, 'start') &&
      !hasFailedOn(cluster, address, node) &&
      !isRepelled(cluster, address, node) &&
      (cluster.options.isSymmetric || isOptedIn(cluster, address, node)),
  );
}

function hasFailedOn(cluster: Cluster, address: ClusterResource, node: ClusterNode): boolean {
  const { threshold, allowed, isFailed, active } = address;
  return (
    (isFailed && active.includes(node)) ||
    allowed.get(node.id)?.score === MINUS_INFINITY ||
    (threshold > 0 && effectiveFailCount(cluster, address, node) >= threshold)
  );
}

/** Returns true if a colocation with the score -INFINITY names the address and a resource that is active on the node. */
function isRepelled(cluster: Cluster, address: ClusterResource, node: ClusterNode): boolean {
  return cluster.cib.configuration.constraints.some((each) => {
    if (each.kind !== 'colocation' || each.score !== MINUS_INFINITY) return false;
    const { what } = each;
    const resources =
      what.kind === 'pair'
        ? [what.dependent, what.primary]
        : what.sets.flatMap((set) => set.resources);
    const parts = (resourcesOfSet(cluster, { resources }) ?? []).flatMap(primitivesOf);
    const others = parts.filter((part) => topAncestorOf(part) !== topAncestorOf(address));
    return parts.includes(address) && others.some(({ active }) => active.includes(node));
  });
}

function isOptedIn(cluster: Cluster, address: ClusterResource, node: ClusterNode): boolean {
  return cluster.cib.configuration.constraints
    .flatMap((each) => (each.kind === 'location' ? placementPreferences(cluster, each) : []))
    .some(
      ({ resource, location }) =>
        primitivesOf(resource).includes(address) && (location.scores.get(node) ?? -1) >= 0,
    );
}
