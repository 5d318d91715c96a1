/**
 * Removes the actions from a new transition that must wait for a draining transition.
 *
 * The scheduler does not order actions after operations that are already in progress, and its decisions about their
 * resources rest on results that are not known yet. Only the part of the graph that is independent of those operations
 * may run. The rest is calculated again when an operation has finished.
 *
 * The actions of a top-level resource are deferred together or not at all. Otherwise, a healthy service could be
 * stopped for a move, and then stay down until a long operation has finished.
 */
import { clusterOption, type Configuration } from '@holdfast/cib';
import { isStateChangingOperation } from '@holdfast/executor';
import {
  type ActionId,
  type GraphAction,
  remainingTransitionActions,
  type TransitionGraph,
  isPowerOffAction,
} from '@holdfast/transition';
import {
  mayProbeRenamed,
  relatedResources,
  type ResourceDependencies,
  resourceDependenciesOf,
  topLevelResource,
  visitReachable,
} from '../operations/resource-dependencies.ts';
import type { DcWalk } from './runner-state.ts';
import type { ControllerState } from '../state.ts';
import { drainingActions } from './draining.ts';

type Deferral = {
  readonly dependencies: ResourceDependencies;
  /** The actions of each top-level resource that has not been deferred yet, without pseudo-actions. */
  readonly actionsOf: Map<string, GraphAction[]>;
  /** The vertices whose prerequisites, and whose dependents, have been deferred. */
  readonly visited: Readonly<Record<Direction, Set<string>>>;
  readonly deferred: Set<GraphAction>;
};

type Direction = 'prerequisites' | 'dependents';

const DEACTIVATING: ReadonlySet<string> = new Set(['stop', 'demote', 'migrate_to']);
const RELEASING: ReadonlySet<string> = new Set(['stop', 'demote', 'notify']);
const CLAIMS_CAPACITY: ReadonlySet<string> = new Set(['start', 'migrate_from']);

/** Returns the part of the graph that is independent of the draining transitions. */
export function withoutDeferredActions(
  state: ControllerState,
  graph: TransitionGraph,
): TransitionGraph {
  const { draining } = state.transitionRunner;
  const { configuration } = state.store;
  if (draining.length === 0) return graph;
  const remaining = drainingActions(state.transitionRunner);
  const isUrgent = urgentActions(state, graph, remaining);
  const deferral = newDeferral(
    graph.actions.filter((each) => !isUrgent(each)),
    resourceDependenciesOf(configuration),
  );
  for (const walk of draining) deferRelatedToWalk(state, deferral, walk);
  const mustWait = nodeConflicts(remaining, configuration);
  for (const action of graph.actions) if (mustWait(action)) deferral.deferred.add(action);
  const successors = successorsOf(graph);
  // The loop also visits the actions that are added while it runs.
  for (const action of deferral.deferred) {
    for (const next of successors.get(action.id) ?? []) deferral.deferred.add(next);
    // The scheduler repeats a start that is in progress, and `deferRelatedToWalk` has covered that start.
    if (!remaining.some((busy) => isSameStart(busy, action)))
      deferRelatedToAction(deferral, action);
  }
  const removed = new Set([...deferral.deferred].map(({ id }) => id));
  const actions = graph.actions
    .filter(({ id }) => !removed.has(id))
    .map((action) => ({ ...action, after: action.after.filter((id) => !removed.has(id)) }));
  return { ...graph, actions: actions.every(({ kind }) => kind === 'pseudo') ? [] : actions };
}

function isSameStart(one: GraphAction, other: GraphAction): boolean {
  if (one.kind !== 'resource' || other.kind !== 'resource') return false;
  const areStarts = one.task === 'start' && other.task === 'start';
  return areStarts && one.node === other.node && one.resource === other.resource;
}

/** Omits fencing, which never waits for an operation in progress. */
function successorsOf({ actions }: TransitionGraph): ReadonlyMap<ActionId, GraphAction[]> {
  const successors = new Map<ActionId, GraphAction[]>();
  for (const action of actions.filter((each) => !isPowerOffAction(each)))
    for (const id of action.after) append(successors, id, action);
  return successors;
}

/** Returns a predicate for the actions that wait only if they are ordered after a deferred action. */
function urgentActions(
  { quorum, store: { configuration } }: ControllerState,
  { actions }: TransitionGraph,
  remaining: readonly GraphAction[],
): (action: GraphAction) => boolean {
  const policy = clusterOption(configuration, 'no-quorum-policy');
  const isReleasing = quorum.kind === 'inquorate' && policy !== 'ignore' && policy !== 'freeze';
  const topOf = (resource: string): string =>
    topLevelResource(resourceDependenciesOf(configuration), resource);
  const changing = new Set(
    actions.flatMap((each) =>
      each.kind === 'resource' && isStateChangingOperation(each.task) ? topOf(each.resource) : [],
    ),
  );
  return (action) => {
    if (action.kind !== 'resource' && action.kind !== 'cancel') return false;
    const here = remaining.filter((each) => nodesOf(each).includes(action.node));
    // A node that has joined may be running a second copy.
    if (action.task === 'monitor' && action.intervalMs === 0) return here.length === 0;
    // The notification reports a fenced instance, which no later transition would do.
    if (action.task === 'notify' && !changing.has(topOf(action.resource))) return true;
    // The other partition may already be starting the resource.
    const isRelease = action.kind === 'cancel' || RELEASING.has(action.task);
    return isReleasing && isRelease && here.every((each) => resourceOf(each) !== action.resource);
  };
}

function newDeferral(
  actions: readonly GraphAction[],
  dependencies: ResourceDependencies,
): Deferral {
  const actionsOf = new Map<string, GraphAction[]>();
  for (const action of actions) {
    const resource = resourceOf(action);
    if (resource !== undefined) append(actionsOf, topLevelResource(dependencies, resource), action);
  }
  const visited = { prerequisites: new Set<string>(), dependents: new Set<string>() };
  return { dependencies, actionsOf, visited, deferred: new Set() };
}

/** The dependencies that the transition was calculated with still apply, even if they have since been deleted. */
function deferRelatedToWalk(state: ControllerState, deferral: Deferral, walk: DcWalk): void {
  const graphs = new Set([deferral.dependencies, resourceDependenciesOf(walk.configuration)]);
  for (const busy of remainingTransitionActions(walk.transition)) {
    const resource = resourceOf(busy);
    if (resource === undefined) continue;
    const mayRun = independentActions(state, walk, busy);
    deferResource(deferral, resource, mayRun);
    for (const graph of graphs) {
      const related = relatedResources(graph, resource);
      const members = [...graph.topLevel].filter(([, top]) => related.has(top));
      for (const [id] of members) deferResource(deferral, id, mayRun);
    }
  }
}

/**
 * Returns a predicate for the related actions that need not wait for `busy`. An instance that joins a clone may copy
 * data for hours, and must not hold up a failover between the other nodes.
 */
function independentActions(
  { agreement }: ControllerState,
  { inFlight }: DcWalk,
  busy: GraphAction,
): (action: GraphAction) => boolean {
  const [key = ''] = [...inFlight].find(([, { action }]) => action === busy) ?? [];
  const operation = agreement.underWay.get(key);
  if (operation?.isJoiningClone !== true) return () => false;
  return (action) =>
    (action.kind === 'resource' || action.kind === 'cancel') &&
    !DEACTIVATING.has(action.task) &&
    action.node !== operation.node;
}

/**
 * The scheduler has placed the dependents on the assumption that the deferred action runs, so they must wait too. The
 * prerequisites must wait only if the action would have released them. Nothing depends on a recurring monitor.
 */
function deferRelatedToAction(deferral: Deferral, action: GraphAction): void {
  const resource = resourceOf(action);
  if (resource === undefined || (action.kind === 'resource' && action.intervalMs > 0)) return;
  deferResource(deferral, resource);
  if (action.kind !== 'resource' || !isStateChangingOperation(action.task)) return;
  deferReachable(deferral, resource, 'dependents');
  if (action.task !== 'start' && action.task !== 'promote')
    deferReachable(deferral, resource, 'prerequisites');
}

function deferReachable(deferral: Deferral, resource: string, direction: Direction): void {
  const { dependencies, visited } = deferral;
  const start = topLevelResource(dependencies, resource);
  for (const id of visitReachable(dependencies[direction], start, visited[direction]))
    deferResource(deferral, id);
}

function deferResource(
  { dependencies, actionsOf, deferred }: Deferral,
  resource: string,
  mayRun: (action: GraphAction) => boolean = () => false,
): void {
  const top = topLevelResource(dependencies, resource);
  const actions = actionsOf.get(top) ?? [];
  for (const action of actions) if (!mayRun(action)) deferred.add(action);
  actionsOf.set(top, actions.filter(mayRun));
}

/** Returns a predicate for the actions that must wait because of the node on which they run. */
function nodeConflicts(
  remaining: readonly GraphAction[],
  configuration: Configuration,
): (action: GraphAction) => boolean {
  // A migrating resource uses capacity on both nodes, but the scheduler counts it on only one.
  const hasCapacities = clusterOption(configuration, 'placement-strategy') !== 'default';
  const migrating = new Set(hasCapacities ? remaining.flatMap(migrationNodes) : []);
  const busyNodes = new Set(remaining.flatMap(nodesOf));
  const operations = remaining.filter((each) => each.kind === 'resource');
  return (action) => {
    if (action.kind === 'shutdown') return busyNodes.has(action.node);
    if (action.kind !== 'resource') return false;
    if (operations.some((each) => mayProbeRenamed(configuration, action, each))) return true;
    return CLAIMS_CAPACITY.has(action.task) && migrating.has(action.node);
  };
}

function nodesOf(action: GraphAction): readonly string[] {
  return action.kind === 'fence' || action.kind === 'pseudo'
    ? []
    : [action.node, ...migrationNodes(action)];
}

function migrationNodes(action: GraphAction): readonly string[] {
  if (action.kind !== 'resource' || !action.task.startsWith('migrate_')) return [];
  const { CRM_meta_migrate_source: source, CRM_meta_migrate_target: target } = action.parameters;
  return [source, target].filter((name) => name !== undefined);
}

/** Returns undefined for a pseudo-action, which does nothing to its resource. */
function resourceOf(action: GraphAction): string | undefined {
  return action.kind !== 'pseudo' && 'resource' in action ? action.resource : undefined;
}

function append<Key>(lists: Map<Key, GraphAction[]>, key: Key, action: GraphAction): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [action]);
  else list.push(action);
}
