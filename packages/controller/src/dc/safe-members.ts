/**
 * Presents the members that are in safe mode to the scheduler.
 *
 * Such a member runs no probes, so any resource may be active there, whatever its history shows. The scheduler sees a
 * node in maintenance mode that runs every resource, in the highest role. A resource is left out once all of its
 * instances have been seen on other members, because the cluster never starts more than that. The member starts
 * nothing, so this remains true while the resource is being recovered.
 *
 * A member that was known to be down when it joined has started nothing since, so the scheduler still sees it as down.
 */
import {
  epochMs,
  type Instant,
  milliseconds,
  type NodeName,
  OCF,
  OCF_OPERATION_STATUS,
  resourceId,
} from '@holdfast/base';
import type { Cib, CibNodeState, ResourceHistory } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  primitivesOf,
  readClusterStatus,
  resourceStatusTargetRole,
  topAncestorOf,
} from '@holdfast/status';
import { hasProbeFoundResource, pendingHistoryEntry } from '../operations/operation-history.ts';
import type { SafeModeMember } from '../safe-mode-state.ts';
import { type ControllerState, wallClockMs } from '../state.ts';
import { mayFenceUnfitMember } from '../fence-limits/node-limits.ts';

/** The primitives by the name under which their history is recorded. The instances of an anonymous clone share one. */
type Instances = ReadonlyMap<string, readonly [ClusterResource, ...ClusterResource[]]>;

const OWNER_TASKS = new Set(['start', 'promote', 'demote']);

export function withSafeMembers(state: ControllerState, cib: Cib, now: Instant): Cib {
  const { members } = state.safeMode;
  if (members.size === 0) return cib;
  // The record of an operation that the crash has interrupted must not count as an owner on another member.
  const others = cib.status.nodes.map((node) =>
    members.has(node.name) || node.inCluster !== true ? { ...node, history: [] } : node,
  );
  const cluster = readClusterStatus(
    { ...cib, status: { ...cib.status, nodes: others } },
    epochMs(wallClockMs(state, now)),
  );
  const instances = instancesByName(cluster);
  const canTakeOver =
    cluster.options.isFencing &&
    cluster.options.isQuorate &&
    cluster.nodes.some(
      (node) =>
        !members.has(node.name) &&
        node.isOnline &&
        !node.isStandby &&
        !node.isMaintenance &&
        !node.isLeaving,
    );
  const nodes = cib.status.nodes.map((node): CibNodeState => {
    const member = members.get(node.name);
    if (member === undefined) return node;
    if (member.downState !== undefined) return member.downState;
    recordOtherOwners(member, instances);
    const isFenced =
      member.fenceAt === 'due' &&
      canTakeOver &&
      mayFenceUnfitMember(state, node.name, now) &&
      withholdsService(member, instances) &&
      cluster.nodeById.get(node.id)?.isMaintenance === false;
    return {
      ...node,
      transientAttributes: {
        ...node.transientAttributes,
        [isFenced ? 'terminate' : 'maintenance']: 'true',
      },
      history: [...instances].flatMap(([name, [first]]) =>
        presumedHistory(node.name, name, first, presumedExitCode(member, name)),
      ),
    };
  });
  return { ...cib, status: { ...cib.status, nodes } };
}

function historyName({ isUnique, id, xmlId }: ClusterResource): string {
  return isUnique ? id : xmlId;
}

/** Returns the primitive and the other members of its group, if the group cannot span nodes. */
function alwaysTogether(primitive: ClusterResource): readonly ClusterResource[] {
  const { parent } = primitive;
  return parent?.variant === 'group' &&
    parent.isCollocated &&
    parent.isOrdered &&
    parent.children.every(({ isManaged }) => isManaged)
    ? parent.children
    : [primitive];
}

function instancesByName({ resources }: Cluster): Instances {
  const found = new Map<string, [ClusterResource, ...ClusterResource[]]>();
  for (const each of resources.flatMap(primitivesOf)) {
    const name = historyName(each);
    if (!each.isRemoved) found.set(name, [each, ...(found.get(name) ?? [])]);
  }
  return found;
}

function recordOtherOwners({ inactive, unpromoted }: SafeModeMember, instances: Instances): void {
  for (const [name, all] of instances) {
    const owned = all.filter(({ active }) =>
      active.some(
        ({ state }) =>
          state?.history.some((each) => each.resource === name && showsOwner(each)) === true,
      ),
    );
    // A fence device has no state outside the daemon.
    if (all[0].agent?.class === 'stonith') inactive.add(name);
    else if (owned.length === all.length)
      for (const each of alwaysTogether(all[0])) inactive.add(historyName(each));
    const top = topAncestorOf(all[0]);
    const { isPromotable, promotedMax } = top.innerClone ?? top;
    if (!isPromotable || owned.filter(({ role }) => role === 'Promoted').length >= promotedMax)
      unpromoted.add(name);
  }
}

/** A failed probe or an unfinished operation also makes a resource active, but does not rule out another node. */
export function showsOwner({ resource, ops }: ResourceHistory): boolean {
  // The steps of a migration have their own entries, and do not replace the previous operation.
  const latest = ops.filter(
    ({ id, task }) => id === `${resource}_last_0` || task.startsWith('migrate_'),
  );
  if (latest.some(({ opStatus }) => opStatus === OCF_OPERATION_STATUS.pending)) return false;
  const last = latest.sort((one, other) => one.callId - other.callId).at(-1);
  if (last === undefined) return ops.some(hasProbeFoundResource);
  return (
    OWNER_TASKS.has(last.task) ||
    hasProbeFoundResource(last) ||
    (last.task === 'migrate_from' && last.rc === OCF.ok)
  );
}

/**
 * Returns whether fencing the member may let another member start or promote a service. This includes the restart of a
 * failed resource, which has to wait for its dependents on the member.
 */
function withholdsService({ inactive, unpromoted }: SafeModeMember, instances: Instances): boolean {
  const isAnyFailed = [...instances.values()]
    .flat()
    .some(({ isFailed, isManaged }) => isFailed && isManaged);
  return [...instances].some(([name, all]) => {
    if (inactive.has(name) || !all[0].isManaged) return false;
    const isMissing =
      all.length === 1 || !unpromoted.has(name) || all.every(({ active }) => active.length === 0);
    return isAnyFailed || (isMissing && resourceStatusTargetRole(all[0]) !== 'Stopped');
  });
}

function presumedExitCode({ inactive, unpromoted }: SafeModeMember, name: string): number {
  if (inactive.has(name)) return OCF.notRunning;
  return unpromoted.has(name) ? OCF.ok : OCF.promoted;
}

/** Returns the history of a probe that has returned `rc`. */
function presumedHistory(
  node: NodeName,
  name: string,
  { agent }: ClusterResource,
  rc: number,
): readonly ResourceHistory[] {
  if (agent === undefined) return [];
  const probe = {
    resource: resourceId(name),
    node,
    task: 'monitor',
    intervalMs: milliseconds(0),
    targetRc: OCF.notRunning,
    opDigest: '',
    parameters: {},
  };
  const entry = {
    ...pendingHistoryEntry(probe, `0:0:${OCF.notRunning}:safe-mode`),
    callId: 1,
    rc,
    opStatus: OCF_OPERATION_STATUS.done,
  };
  return [{ resource: name, agent, container: undefined, ops: [entry] }];
}
