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
import { clusterOption, type Configuration, mayResourceBeActive } from '@holdfast/cib';
import { isStateChangingOperation } from '@holdfast/executor';
import {
  type ActionId,
  type GraphAction,
  remainingTransitionActions,
  type TransitionGraph,
  isFollowUp,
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
import type { NodeName } from '@holdfast/base';
import { type ControllerState, localNodeName } from '../state.ts';
import { replicatedHistoryOf } from '../view/replica.ts';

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
const CLAIMS_CAPACITY: ReadonlySet<string> = new Set(['start', 'migrate_from']);

/** Returns the part of the graph that is independent of the draining transitions. */
export function withoutDeferredActions(
  state: ControllerState,
  graph: TransitionGraph,
): TransitionGraph {
  const { draining } = state.transitionRunner;
  const { configuration } = state.store;
  if (draining.length === 0) return graph;
  const deferral = newDeferral(graph, resourceDependenciesOf(configuration));
  for (const walk of draining) deferRelatedToWalk(state, deferral, walk);
  const remaining = draining.flatMap(({ transition }) => remainingTransitionActions(transition));
  const mustWait = nodeConflicts(remaining, configuration, localNodeName(state));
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

function newDeferral(graph: TransitionGraph, dependencies: ResourceDependencies): Deferral {
  const actionsOf = new Map<string, GraphAction[]>();
  for (const action of graph.actions) {
    const resource = resourceOf(action);
    // A post-notification waits only for the actions that it reports, because no later transition would send it.
    if (resource !== undefined && !isFollowUp(action))
      append(actionsOf, topLevelResource(dependencies, resource), action);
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
    const nodes = independentNodes(state, walk, busy);
    const mayRun = (action: GraphAction): boolean =>
      (action.kind === 'resource' || action.kind === 'cancel') &&
      !DEACTIVATING.has(action.task) &&
      nodes.includes(action.node);
    deferResource(deferral, resource, mayRun);
    for (const graph of graphs) {
      const related = relatedResources(graph, resource);
      for (const [id, top] of graph.topLevel)
        if (related.has(top)) deferResource(deferral, id, mayRun);
    }
  }
}

/**
 * An instance that joins a promoted clone may copy data for hours. It takes no part in the choice of the next promoted
 * instance, so it must not hold up a failover to the nodes that already run one. Returns those nodes.
 */
function independentNodes(
  { agreement, replica }: ControllerState,
  { inFlight }: DcWalk,
  busy: GraphAction,
): readonly NodeName[] {
  const [key = ''] = [...inFlight].find(([, { action }]) => action === busy) ?? [];
  const operation = agreement.underWay.get(key);
  if (operation?.joinsPromoted !== true) return [];
  return [...replica.nodes.keys()].filter((name) => {
    const history = replicatedHistoryOf(replica, name, operation.resource);
    return name !== operation.node && history !== undefined && mayResourceBeActive(history);
  });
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
  dc: NodeName,
): (action: GraphAction) => boolean {
  // A migrating resource uses capacity on both nodes, but the scheduler counts it on only one.
  const hasCapacities = clusterOption(configuration, 'placement-strategy') !== 'default';
  const migrating = new Set(hasCapacities ? remaining.flatMap(migrationNodes) : []);
  const busyNodes = new Set(remaining.flatMap(nodesOf));
  const operations = remaining.filter((each) => each.kind === 'resource');
  // The next DC would not know about the notifications that have not been sent yet.
  const isNotifying = operations.some(({ task }) => task === 'notify');
  return (action) => {
    if (action.kind === 'shutdown')
      return (isNotifying && action.node === dc) || busyNodes.has(action.node);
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
