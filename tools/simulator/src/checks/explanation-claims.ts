/** Checks each cause in an explanation against the simulator's record of events. */
import type { NodeName } from '@holdfast/base';
import { type Configuration, mergeNvSets } from '@holdfast/cib';
import type { CauseStatement, NodeRejection } from '@holdfast/scheduler';
import {
  type ClusterDesign,
  lowersExpectedVotes,
  nodeNames,
  waitsForAll,
} from '../scenario/scenario.ts';
import type { WorldRecord } from './world-record.ts';

/** Maximum time for an operation result to reach the DC within one ring, even with packet loss. */
const DELIVERED_MS = 10_000;

const INFINITE = 1_000_000;

const UNTRUE = "the simulator's record contradicts it";

export type ClaimContext = {
  readonly record: WorldRecord;
  readonly cluster: ClusterDesign;
  /** The generated configuration. Simulated operators change only node attributes and time settings. */
  readonly configuration: Configuration;
  readonly now: number;
  readonly dc: NodeName;
  /** The primitives of the resource being explained. */
  readonly subject: readonly string[];
  /** The nodes that the line refers to, or all nodes if it names none. */
  readonly nodes: readonly string[];
  /** Returns the node on which the transition starts a primitive. */
  readonly startsOn: (resource: string) => string | undefined;
};

type Statement<Kind> = CauseStatement & { readonly kind: Kind };

/** True or false, or undefined if the simulator cannot check the claim. */
type Truth = boolean | undefined;

/** Returns the reason why the cause is rejected, or undefined if it is true. A cause that cannot be checked is rejected. */
export function objectionTo(cause: CauseStatement, context: ClaimContext): string | undefined {
  return objectionOf(truthOf(cause, context));
}

/**
 * Like `objectionTo`, but checks the score comparison given as the reason for rejecting a node. The underlying causes
 * are checked separately.
 */
export function objectionToScores(
  reason: NodeRejection,
  context: ClaimContext,
): string | undefined {
  switch (reason.kind) {
    case 'barred':
      return undefined;
    case 'below-zero':
      return objectionOf(reason.score < 0);
    case 'lower-score':
      return objectionOf(reason.score < reason.best);
    case 'tie':
      return objectionOf(isTie(context, reason.node));
    case 'unassigned':
      return objectionOf(undefined);
  }
}

function objectionOf(truth: Truth): string | undefined {
  if (truth === undefined) return 'the simulator cannot check it';
  return truth ? undefined : UNTRUE;
}

function truthOf(cause: CauseStatement, context: ClaimContext): Truth {
  switch (cause.kind) {
    case 'node-state':
      return (
        isInState(context, cause) &&
        (cause.because === undefined || truthOf(cause.because, context))
      );
    case 'unfenced':
      return truthOf(cause.cause, context) && truthOf(cause.because, context);
    case 'reference':
      return truthOf(cause.cause, context);
    case 'via-colocation':
      return (
        constraintOf(context, cause.id)?.kind === 'colocation' && truthOf(cause.cause, context)
      );
    case 'rule':
      return cause.rule === 'never-joined' ? someNode(context, isAbsent) : undefined;
    case 'fence-reason':
      return cause.code === 'membership' ? someNode(context, isAbsent) : undefined;
    case 'failed-operations':
      return haveFailed(context, cause);
    case 'fail-count':
      return hasFailCount(context, cause);
    case 'fence-limit':
      return hasCausedFencing(context, cause.resource);
    case 'no-quorum':
      return lacksQuorum(context, cause.policy);
    case 'constraint':
      return cause.effect === undefined ? isPreferred(context, cause.id) : undefined;
    case 'option':
      return hasStickiness(context, cause);
    case 'colocation':
      return isColocatedAsStated(context, cause);
    case 'preferences':
      return cause.constraint === undefined
        ? undefined
        : isColocated(context, cause.constraint, cause.resource);
    case 'order':
      return isOrdered(context, cause);
    // The generated configurations never lead to these causes.
    case 'property':
    case 'fencing-without-device':
    case 'node-score':
    case 'health':
    case 'discovery-disabled':
    case 'connection':
    case 'opt-in':
    case 'promotion-score':
    case 'no-promotion-score':
    case 'other-instance':
    case 'capacity':
    case 'unmanaged':
    case 'via-constraint':
      return undefined;
  }
}

function isInState(context: ClaimContext, { node, state }: Statement<'node-state'>): Truth {
  const { record, dc } = context;
  switch (state) {
    case 'lost':
      return isAbsent(context, node);
    case 'offline':
      return isOffline(context, node);
    case 'standby':
      return record.mayBeOnStandby(dc, node);
    case 'shutting-down':
      return record.isAskedToStop(node);
    case 'must-be-fenced':
      return isMember(context, node);
    case 'would-be-fenced':
      return isAbsent(context, node) || record.isAskedToStop(node);
    case 'pending':
    case 'maintenance':
      return undefined;
  }
}

/**
 * Returns true if the resource was started or has failed on the node, unless it has since been stopped and enough time
 * has passed for the result of the stop to reach the DC.
 */
export function mayBeActive(context: ClaimContext, node: string, resource: string): boolean {
  const { record, dc, now } = context;
  const { activeAt, stoppedAt } = record.resourceOn(node, resource);
  if (activeAt === undefined) return false;
  if (stoppedAt === undefined || stoppedAt <= activeAt) return true;
  const [ring] = record.ringsOf(dc);
  if (ring === undefined || !ring.members.some((member) => member === node)) return true;
  return now - Math.max(stoppedAt, ring.since) < DELIVERED_MS;
}

/** The DC cannot know whether a start request reached a lost node. */
export function mayBeActiveOnLostNode(
  context: ClaimContext,
  node: string,
  resource: string,
): boolean {
  const { isOrdered } = context.record.resourceOn(node, resource);
  return isAbsent(context, node) && (isOrdered || mayBeActive(context, node, resource));
}

/** Returns the IDs of the primitives that a configured resource ID refers to. */
export function primitivesCalled({ resources }: Configuration, id: string): readonly string[] {
  const group = resources.find((each) => each.id === id);
  return group?.kind === 'group' ? group.members.map((member) => member.id) : [id];
}

function someNode(
  context: ClaimContext,
  holds: (context: ClaimContext, node: string) => boolean,
): boolean {
  return context.nodes.some((node) => holds(context, node));
}

function isMember({ record, dc }: ClaimContext, node: string): boolean {
  return record.ringsOf(dc).some(({ members }) => members.some((member) => member === node));
}

function isAbsent({ record, dc }: ClaimContext, node: string): boolean {
  return record.ringsOf(dc).some(({ members }) => members.every((member) => member !== node));
}

/**
 * Returns true if the node was actually down at some time since the DC last shared a view with it.
 *
 * A node that was down earlier and has run nothing since also counts, because the DC forgets a view without quorum
 * when it adopts the state of a majority.
 */
function isOffline(context: ClaimContext, node: string): boolean {
  const { record, dc } = context;
  if (record.isIdle(node) && isAbsent(context, node)) return true;
  return (record.downAt(node) ?? -Infinity) >= (record.metAt(dc, node) ?? 0);
}

/** No design sets on-fail, but a failed stop blocks a resource that has reached its fencing limit. */
function haveFailed(
  context: ClaimContext,
  { operations, onFail = 'block' }: Statement<'failed-operations'>,
): Truth {
  return onFail === 'block' ? operations.every((each) => hasFailed(context, each)) : undefined;
}

function hasFailed(
  { record }: ClaimContext,
  { key, node }: Statement<'failed-operations'>['operations'][number],
): boolean {
  const [, resource = '', task = ''] = /^(.+)_([a-z]+)_\d+$/.exec(key) ?? [];
  return record.resourceOn(node, resource).failures.includes(task);
}

/** The limit counts the failures of a resource after which a node was fenced. */
function hasCausedFencing({ record, cluster }: ClaimContext, resource: string): boolean {
  return nodeNames(cluster).some(
    (node) =>
      record.resourceOn(node, resource).failures.length > 0 && record.downAt(node) !== undefined,
  );
}

/** A failed start or stop sets the fail count to INFINITY. */
function hasFailCount(
  context: ClaimContext,
  { count, resource, threshold, node: named }: Statement<'fail-count'>,
): boolean {
  if (
    threshold !== undefined &&
    String(threshold) !== resourceDefault(context, 'migration-threshold')
  )
    return false;
  const about = named === undefined ? context : { ...context, nodes: [named] };
  return someNode(about, ({ record }, node) => {
    const { failures } = record.resourceOn(node, resource);
    return count >= INFINITE
      ? failures.some((task) => task !== 'monitor')
      : failures.length >= count;
  });
}

function lacksQuorum(
  { record, cluster, configuration, dc }: ClaimContext,
  policy: string,
): boolean {
  if ((mergeNvSets(configuration.properties).get('no-quorum-policy') ?? 'stop') !== policy)
    return false;
  const count = cluster.nodes;
  const hasMetAll = nodeNames(cluster).every(
    (name) => name === dc || record.metAt(dc, name) !== undefined,
  );
  // With `two_node`, a single node is quorate once it has seen its peer.
  if (count === 2 && cluster.arbitrator === undefined) return !hasMetAll;
  const mayWait = waitsForAll(cluster) || lowersExpectedVotes(cluster);
  return record
    .ringsOf(dc)
    .some(({ members }) => members.length * 2 <= count || (mayWait && members.length < count));
}

function constraintOf(
  { configuration }: ClaimContext,
  id: string,
): Configuration['constraints'][number] | undefined {
  return configuration.constraints.find((each) => each.id === id);
}

/** Returns true if the location constraint names a node other than those that the line refers to. */
function isPreferred(context: ClaimContext, id: string): boolean {
  const location = constraintOf(context, id);
  if (location?.kind !== 'location' || location.node === undefined) return false;
  return !context.nodes.includes(location.node);
}

function resourceDefault({ configuration }: ClaimContext, name: string): string | undefined {
  return mergeNvSets(configuration.resourceDefaults).get(name);
}

function hasStickiness(context: ClaimContext, { name, value, owner }: Statement<'option'>): Truth {
  if (name !== 'resource-stickiness' || owner !== 'rsc_defaults') return undefined;
  return resourceDefault(context, name) === value;
}

/**
 * Checks the colocation. If the explanation states as a fact that the primary is on another node, checks that
 * placement too.
 */
function isColocatedAsStated(context: ClaimContext, cause: Statement<'colocation'>): Truth {
  const { constraint, primary, placement, isHypothetical } = cause;
  if (constraint === undefined || ('role' in placement && placement.role !== undefined))
    return undefined;
  const isFact = placement.kind === 'assigned' && placement.isReached && isHypothetical !== true;
  const nodes = isFact ? (placement.nodes ?? []) : [];
  return (
    isColocated(context, constraint, primary) &&
    nodes.every((node) => isActiveOn(context, primary, node))
  );
}

function isColocated(context: ClaimContext, id: string, other: string): boolean {
  const colocation = constraintOf(context, id);
  if (colocation?.kind !== 'colocation' || colocation.what.kind !== 'pair') return false;
  const { dependent, primary } = colocation.what;
  return [dependent, primary].some((each) => isPartOf(context, each, other));
}

function isActiveOn(context: ClaimContext, other: string, node: string): boolean {
  const isThere = (resource: string): boolean =>
    context.startsOn(resource) === node ||
    mayBeActive(context, node, resource) ||
    mayBeActiveOnLostNode(context, node, resource);
  return primitivesCalled(context.configuration, other).some(isThere);
}

function isOrdered(context: ClaimContext, { id, task, first }: Statement<'order'>): Truth {
  if (first === undefined || ['stop', 'promote', 'demote'].includes(task)) return undefined;
  if (constraintOf(context, id)?.kind !== 'order') return false;
  return context.configuration.constraints.some(
    ({ kind, what }) =>
      kind === 'order' && what.kind === 'pair' && isPartOf(context, what.first, first),
  );
}

function isPartOf({ configuration }: ClaimContext, whole: string, part: string): boolean {
  return whole === part || primitivesCalled(configuration, whole).includes(part);
}

/** Returns true if all tied nodes are members. */
function isTie(context: ClaimContext, best: string): boolean {
  return [best, ...context.nodes].every((node) => isMember(context, node));
}
