/** Reads from the cluster's status whether a check means anything, and whether a recovery could help. */
import { isGuestAgent, isTimerAgent, resourceId } from '@holdfast/base';
import { configuredTimeoutMs, RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { isSuspensionWarning, type OperationWarning, SUSPENSION_MS } from '@holdfast/executor';
import {
  type CheckedService,
  checkedPrograms,
  clientLinkState,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  effectiveFailCount,
  hasAvailableNodeStatus,
  isUsableClientLink,
  movedResource,
  onFailOf,
  parseIntervalMs,
  primitivesOf,
  tiedResources,
  withNeededResources,
} from '@holdfast/status';
import type { CheckSituation } from './protocol.ts';

/**
 * The agents' warnings that explain a failing check for a while. A service whose I/O is blocked cannot be stopped, so
 * its volume gets time to continue on one disk.
 */
const EXCUSING_WARNINGS = ['disk-stalled', 'peer-stalled', 'suspended', 'container-starting'];

/** Returns true if the service may not be meant to be reachable from other nodes, like a guest behind NAT. */
export function mayBeLocal({
  resource,
  isLoopback,
  isAgentsOwn,
  isSubstitute,
}: CheckedService): boolean {
  return isLoopback || isAgentsOwn || isSubstitute || isGuestAgent(resource.agent);
}

/** The maintenance of one node affects only that node's instance of a clone. */
export function isInMaintenance({ resource, nodes }: CheckedService, self: ClusterNode): boolean {
  if (nodes.includes(self) && self.isMaintenance) return true;
  return resource.isMaintenance || (nodes.length > 0 && nodes.every((node) => node.isMaintenance));
}

/** A check through the floating address says nothing about the service if the address or this node's link is down. */
export function isCheckable(service: CheckedService, self: ClusterNode): boolean {
  const { nodes, address, isLoopback } = service;
  if (nodes.length === 0 || isInMaintenance(service, self)) return false;
  if (address === undefined || (isLoopback && nodes.includes(self))) return true;
  return address.active.length > 0 && isUsableClientLink(clientLinkState(address, self) ?? 'up');
}

/**
 * Returns true if the failure has a likely cause that restarting or moving the service would not repair. `failing` has
 * the resources whose own check fails on this node.
 */
export function isExcused(
  { resource, address = resource }: CheckedService,
  { cluster, executor }: CheckSituation,
  {
    reason,
    failing,
  }: { readonly reason: string | undefined; readonly failing: readonly ClusterResource[] },
  now: number,
): boolean {
  // A database does not commit while its standby is waiting to be fenced.
  if (!resource.isManaged || cluster.nodes.some(({ isUnclean }) => isUnclean)) return true;
  if (reason === undefined) return false;
  // A prerequisite with a check has its own recovery, and its own time to start.
  if (failing.some((each) => isPrerequisite(cluster, each, resource))) return true;
  if (awaitsSuspendedProgram({ cluster, executor }, resource, now)) return true;
  return withNeededResources(cluster, [resource, address]).some(
    (part) =>
      isUnderRepair(part) ||
      recentWarnings(executor, part, now).some(({ code }) => EXCUSING_WARNINGS.includes(code)),
  );
}

/** The constraints do not say which of two programs that run together calls the other, so either may explain a failure. */
export function awaitsSuspendedProgram(
  { cluster, executor }: Pick<CheckSituation, 'cluster' | 'executor'>,
  resource: ClusterResource,
  now: number,
): boolean {
  return tiedResources(cluster)(resource)
    .flatMap(primitivesOf)
    .filter(({ agent }) => !isTimerAgent(agent))
    .some((part) => recentWarnings(executor, part, now).some(isSuspensionWarning));
}

function recentWarnings(
  { warnings }: CheckSituation['executor'],
  { xmlId }: ClusterResource,
  now: number,
): readonly OperationWarning[] {
  return (warnings.get(resourceId(xmlId))?.active ?? []).filter(
    ({ since }) => now - since < SUSPENSION_MS,
  );
}

/** Two resources that need each other must not wait for each other. */
function isPrerequisite(cluster: Cluster, first: ClusterResource, then: ClusterResource): boolean {
  const needs = (one: ClusterResource, other: ClusterResource): boolean =>
    withNeededResources(cluster, [one]).includes(other);
  return needs(then, first) && !needs(first, then);
}

/** An instance on a peer in maintenance mode is unmanaged too, but that work does not affect this node. */
function isUnderRepair({ variant, isManaged, active }: ClusterResource): boolean {
  return (
    variant === 'primitive' && !isManaged && !active.some(({ isMaintenance }) => isMaintenance)
  );
}

/**
 * Returns the `migration-threshold` if a failed check must count toward it, because the user has chosen how failures are
 * handled.
 */
export function countedThreshold(cluster: Cluster, resource: ClusterResource): number | undefined {
  const hasOnFail = (resource.primitive?.operations ?? []).some(
    (op) =>
      op.name === 'monitor' &&
      onFailOf(cluster, resource, 'monitor', parseIntervalMs(op.interval)) !== 'restart',
  );
  return hasChosenThreshold(resource) || hasOnFail || movedResource(cluster, resource) === undefined
    ? resource.threshold
    : undefined;
}

/** `crm cluster init` puts the recommended values into the defaults. Without those, a recipe sets both on its resources. */
function hasChosenThreshold(resource: ClusterResource): boolean {
  const name = 'migration-threshold';
  const recommended = RECOMMENDED_FAILURE_POLICY[name];
  if ((resource.meta.get(name) ?? recommended) !== recommended) return true;
  return [resource, resource.parent, resource.parent?.parent].some((each) => {
    const names = (each?.configured?.meta ?? []).flatMap(({ pairs }) =>
      pairs.map((pair) => pair.name),
    );
    return names.includes(name) && !names.includes('failure-retry');
  });
}

/** Returns true if one more failure would ban the service from its last node, and nothing would retry it. */
export function isLastChance(
  resource: ClusterResource,
  { cluster, self }: CheckSituation,
): boolean {
  const { threshold, failureRetryMs } = resource;
  if (threshold <= 0 || failureRetryMs > 0) return false;
  return cluster.nodes
    .filter((node) => hasAvailableNodeStatus(node))
    .every(
      (node) => effectiveFailCount(cluster, resource, node) + Number(node === self) >= threshold,
    );
}

/** The program that keeps the check failing may be any of the service's, so the longest timeout applies. */
export function startTimeoutMs({ cib }: Cluster, resource: ClusterResource): number | undefined {
  const timeouts = checkedPrograms(resource).flatMap(
    ({ primitive }) =>
      (primitive && configuredTimeoutMs(cib.configuration, primitive, 'start')) ?? [],
  );
  return timeouts.length === 0 ? undefined : Math.max(...timeouts);
}
