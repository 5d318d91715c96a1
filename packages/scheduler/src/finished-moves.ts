/**
 * Follows the constraints of `resource move` and `ban`. With `--until-done`, a move is one attempt: its constraint
 * ends when the move has succeeded or failed, so that a later repair cannot interrupt the service again.
 */
import type { EpochMs, NodeName } from '@holdfast/base';
import type { Cib, LocationConstraint } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  placementPreferences,
  primitivesOf,
  readClusterStatus,
  topAncestorOf,
} from '@holdfast/status';
import type { GraphAction } from '@holdfast/transition';
import { isManualMove } from './constraints/locations.ts';
import { schedule } from './schedule.ts';

type Move = {
  readonly constraint: LocationConstraint;
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  readonly isBan: boolean;
};

export type FinishedManualMoves = {
  /** The IDs of the constraints to remove. */
  readonly ids: readonly string[];
  /** Those of `ids` whose move has failed or is impossible. */
  readonly failed: readonly string[];
  /** The time after which a move that awaits a promotion must be judged again. */
  readonly recheckInMs: number | undefined;
};

/** The cluster is idle while the agents of a clone elect the next primary, which takes a few monitor intervals. */
const ELECTION_MS_MAX = 60_000;

export function hasMovesUntilDone({ configuration }: Cib): boolean {
  return configuration.constraints.some(
    (each) => each.kind === 'location' && each.manual?.isUntilDone === true,
  );
}

/** Returns the moves and bans that have not expired. */
function manualMoves(cluster: Cluster): readonly Move[] {
  return cluster.cib.configuration.constraints.flatMap((constraint) => {
    if (constraint.kind !== 'location' || !isManualMove(constraint)) return [];
    return placementPreferences(cluster, constraint).flatMap(({ resource, location }) =>
      [...location.scores].map(([node, score]) => ({
        constraint,
        resource,
        node,
        isBan: score < 0,
      })),
    );
  });
}

/** Returns the moves whose resource is in service, but not on the requested node. */
export function unfulfilledMoves(
  cluster: Cluster,
): readonly { readonly resource: string; readonly node: NodeName }[] {
  return manualMoves(cluster)
    .filter((move) => !move.isBan && isElsewhere(move))
    .map(({ resource, node }) => ({ resource: resource.id, node: node.name }));
}

/** Call this only when the cluster is idle. */
export function finishedManualMoves(cib: Cib, now: EpochMs): FinishedManualMoves {
  if (!hasMovesUntilDone(cib)) return { ids: [], failed: [], recheckInMs: undefined };
  const cluster = readClusterStatus(cib, now);
  const judged = manualMoves(cluster)
    .filter(({ constraint }) => constraint.manual?.isUntilDone === true)
    .map((move) => ({ id: move.constraint.id, state: judge(cluster, move, now) }));
  const idsIn = (...states: readonly MoveState[]): readonly string[] =>
    judged.filter(({ state }) => states.includes(state)).map(({ id }) => id);
  return {
    ids: idsIn('done', 'failed'),
    failed: idsIn('failed'),
    recheckInMs: idsIn('electing').length > 0 ? ELECTION_MS_MAX : undefined,
  };
}

type MoveState = 'done' | 'failed' | 'electing' | 'needed';

function judge(cluster: Cluster, move: Move, now: EpochMs): MoveState {
  const { resource, constraint } = move;
  if (isElsewhere(move)) return 'failed';
  // An unmanaged resource stays in place only during maintenance. Without the constraint, it would move back
  // afterward.
  if (primitivesOf(resource).some(({ isManaged }) => !isManaged)) return 'needed';
  const isServing = servingNodes(resource).length > 0;
  const actions = actionsWithout(cluster.cib, constraint, now);
  // The move of a stopped resource chooses the node of its next start, which interrupts nothing.
  if (actions.length === 0) return isServing ? 'done' : 'needed';
  if (isServing) return wouldRestore(cluster, move, actions) ? 'failed' : 'needed';
  return isElecting(cluster, now) ? 'electing' : 'failed';
}

/** Returns the nodes on which the resource is active or, if it is promotable, promoted. */
function servingNodes(resource: ClusterResource): readonly ClusterNode[] {
  const { isPromotable } = topAncestorOf(resource);
  return primitivesOf(resource)
    .filter(({ role }) => !isPromotable || role === 'Promoted')
    .flatMap(({ active }) => active);
}

function isElsewhere({ resource, node, isBan }: Move): boolean {
  const nodes = servingNodes(resource);
  return nodes.length > 0 && nodes.includes(node) === isBan;
}

function actionsWithout(cib: Cib, move: LocationConstraint, now: EpochMs): readonly GraphAction[] {
  const { configuration } = cib;
  const constraints = configuration.constraints.filter((each) => each !== move);
  const without = { ...cib, configuration: { ...configuration, constraints } };
  return schedule({ cib: without, now }).graph.actions;
}

/** Returns true if the actions start a group member or a colocated resource that could not follow the move. */
function wouldRestore(
  cluster: Cluster,
  { resource }: Move,
  actions: readonly GraphAction[],
): boolean {
  const failed = cluster.failures.map((each) => each.resource);
  return [...primitivesOf(topAncestorOf(resource)), ...failed].some(
    (part) =>
      part.active.length === 0 &&
      topAncestorOf(part).variant !== 'clone' &&
      actions.some(
        (each) => each.kind === 'resource' && each.task === 'start' && each.resource === part.id,
      ),
  );
}

/** Returns true if a clone has no promoted instance, and one of its operations has ended recently. */
function isElecting({ resources, cib }: Cluster, now: EpochMs): boolean {
  const ids = resources
    .filter((each) => each.isPromotable && servingNodes(each).length === 0)
    .flatMap(primitivesOf)
    .flatMap(({ id, xmlId }) => [id, xmlId]);
  return cib.status.nodes
    .flatMap(({ history }) => history)
    .flatMap(({ resource, ops }) => (ids.includes(resource) ? ops : []))
    .some(
      ({ lastRcChange, execMs }) => Math.abs(now - lastRcChange * 1000 - execMs) < ELECTION_MS_MAX,
    );
}
