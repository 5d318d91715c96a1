/** Checks the claim in each clause of an explanation against the simulator's record of events. */
import type { NodeName } from '@holdfast/base';
import { type Configuration, mergeNvSets } from '@holdfast/cib';
import type { SimulationPlan } from '../plan.ts';
import type { WorldRecord } from './world-record.ts';

/** Maximum time for an operation result to reach the DC within one ring, even with packet loss. */
const DELIVERED_MS = 10_000;

const UNTRUE = "the simulator's record contradicts it";

export type ClaimContext = {
  readonly record: WorldRecord;
  readonly plan: Pick<SimulationPlan, 'nodes' | 'waitForAll' | 'hasArbitrator' | 'lastManStanding'>;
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

type Claim = readonly [RegExp, (context: ClaimContext, ...words: string[]) => boolean];

const CLAIMS: readonly Claim[] = [
  [/^(\w+) is lost and not confirmed off$/, isAbsent],
  [
    /^(?:peer is no longer part of the cluster|it has not joined since the cluster started)$/,
    (context) => someNode(context, isAbsent),
  ],
  [/^(\w+) is offline$/, isOffline],
  [/^(\w+) is on standby$/, ({ record, dc }, node) => record.mayBeOnStandby(dc, node)],
  [/^(\w+) is shutting down$/, ({ record }, node) => record.isAskedToStop(node)],
  [/^(\w+) must be fenced first$/, (context, node) => isMember(context, node)],
  [
    /^(\w+) would be fenced$/,
    (context, node) => isAbsent(context, node) || context.record.isAskedToStop(node),
  ],
  [/^([\w-]+?)_(start|stop|monitor)_\d+ failed on (\w+)$/, hasFailed],
  [/^fail-count (\w+) of ([\w-]+) there(?:, migration-threshold (\d+))?$/, hasFailCount],
  [
    /^fail-count (\w+) of ([\w-]+) on (\w+)(?:, migration-threshold (\d+))?$/,
    (context, ...[count = '', resource = '', node = '', threshold]) =>
      hasFailCount({ ...context, nodes: [node] }, count, resource, threshold),
  ],
  [/^this partition has no quorum, no-quorum-policy=(\w+)$/, lacksQuorum],
  [/^constraint ([\w-]+)$/, isPreferred],
  [/^resource-stickiness=(\d+) for rsc_defaults$/, hasStickiness],
  [/^colocation ([\w-]+) with ([\w-]+), which is on (\w+)$/, isColocatedOn],
  [
    /^colocation ([\w-]+) with ([\w-]+), which (?:is there|(?:is|would be) stopped|(?:is not|would not be) assigned to any node|(?:cannot|could not) start|(?:is meant to|would) be (?:there|on \w+))$/,
    isColocated,
  ],
  [/^colocation ([\w-]+), through the preferences of ([\w-]+)$/, isColocated],
  [/^order ([\w-]+)$/, (context, id) => constraintOf(context, id)?.kind === 'order'],
  [/^[\w-]+ starts after ([\w-]+)$/, isOrderedFirst],
  [/^its score there is below 0 \((-?\d+)\)$/, (_, score) => Number(score) < 0],
  [/^its score there is lower \((\w+) vs\. (\w+)\)$/, (_, a, b) => scoreOf(a) < scoreOf(b)],
  [
    /^same score as (\w+), (?:where it is already running|which runs fewer resources or sorts first)$/,
    isTie,
  ],
];

/** Returns the reason why the clause is rejected, or undefined if it is true. An unrecognized clause is rejected. */
export function objectionTo(clause: string, context: ClaimContext): string | undefined {
  const [, own, colocation] = /^(.*), via colocation ([\w-]+)$/.exec(clause) ?? [];
  if (own !== undefined && colocation !== undefined)
    return constraintOf(context, colocation)?.kind === 'colocation'
      ? objectionTo(own, context)
      : UNTRUE;
  for (const [pattern, holds] of CLAIMS) {
    const found = pattern.exec(clause.replace(/ \(see crm explain [\w-]+\)$/, ''));
    if (found === null) continue;
    return holds(context, ...found.slice(1)) ? undefined : UNTRUE;
  }
  return 'the simulator cannot check it';
}

/**
 * Returns true if the resource was started or failed on the node, and no stop that the DC must know of has completed
 * since.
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

function hasFailed(
  { record }: ClaimContext,
  resource: string,
  task: string,
  node: string,
): boolean {
  return record.resourceOn(node, resource).failures.includes(task);
}

/** A failed start or stop sets the fail count to INFINITY. */
function hasFailCount(
  context: ClaimContext,
  count: string,
  resource: string,
  threshold?: string,
): boolean {
  if (threshold !== undefined && threshold !== resourceDefault(context, 'migration-threshold'))
    return false;
  return someNode(context, ({ record }, node) => {
    const { failures } = record.resourceOn(node, resource);
    return count === 'INFINITY'
      ? failures.some((task) => task !== 'monitor')
      : failures.length >= Number(count);
  });
}

function lacksQuorum({ record, plan, configuration, dc }: ClaimContext, policy: string): boolean {
  if ((mergeNvSets(configuration.properties).get('no-quorum-policy') ?? 'stop') !== policy)
    return false;
  const count = plan.nodes.length;
  const hasMetAll = plan.nodes.every(
    ({ name }) => name === dc || record.metAt(dc, name) !== undefined,
  );
  // With `two_node`, a single node is quorate once it has seen its peer.
  if (count === 2 && !plan.hasArbitrator) return !hasMetAll;
  const mayWait = plan.waitForAll || plan.lastManStanding;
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

function hasStickiness(context: ClaimContext, value: string): boolean {
  return resourceDefault(context, 'resource-stickiness') === value;
}

function isColocated(context: ClaimContext, id: string, other: string): boolean {
  const colocation = constraintOf(context, id);
  if (colocation?.kind !== 'colocation' || colocation.what.kind !== 'pair') return false;
  const { dependent, primary } = colocation.what;
  return [dependent, primary].some((each) => isPartOf(context, each, other));
}

function isColocatedOn(context: ClaimContext, id: string, other: string, node: string): boolean {
  const isThere = (resource: string): boolean =>
    context.startsOn(resource) === node ||
    mayBeActive(context, node, resource) ||
    mayBeActiveOnLostNode(context, node, resource);
  return (
    isColocated(context, id, other) && primitivesCalled(context.configuration, other).some(isThere)
  );
}

function isOrderedFirst(context: ClaimContext, first: string): boolean {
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

function scoreOf(text: string): number {
  return text === 'INFINITY' ? Infinity : Number(text);
}
