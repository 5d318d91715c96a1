/** Determines where a resource runs, where it will run, and which start or stop is blocked. */
import type { NodeName } from '@holdfast/base';
import {
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import { newestActionOf } from '../work/find.ts';

export type PartPlace = {
  readonly id: string;
  readonly active: readonly NodeName[];
  /** The nodes in `active` that are lost. The state of the resource on them is unknown. */
  readonly lost: readonly NodeName[];
  /**
   * The node on which the resource will run, or on which it will remain even though it should be moved off that node.
   * Undefined if there is none.
   */
  readonly next: NodeName | undefined;
  /** `next`, plus any other nodes where the resource will not be stopped. */
  readonly places: readonly NodeName[];
  readonly isPromoted: boolean;
  /** The blocked start, if the resource is assigned to a node but cannot start there. */
  readonly held: ScheduledAction | undefined;
  /** The blocked stop, if the resource must stop but cannot. */
  readonly stuck: ScheduledAction | undefined;
};

export function partPlaceOf(part: ClusterResource): PartPlace {
  const { id, active, assigned, nextRole, isManaged } = part;
  const node = nextRole === 'Stopped' ? undefined : assigned?.node;
  const held = node === undefined || !isManaged ? undefined : heldStart(part, node);
  const planned = held === undefined ? node : undefined;
  const stuck = planned === undefined && isManaged ? stuckStop(part) : undefined;
  const next = planned ?? stuck?.node ?? active.find((each) => !isDone(part, 'stop', each));
  const stays = active.filter((each) => each !== next && !isDone(part, 'stop', each));
  const staysPromoted =
    part.role === 'Promoted' && topAncestorOf(part).isPromotable && !isDone(part, 'demote');
  return {
    id,
    active: active.map(({ name }) => name),
    lost: active
      .filter(({ isOnline, isUnclean }) => isUnclean && !isOnline)
      .map(({ name }) => name),
    next: next?.name,
    places: next === undefined ? [] : [next, ...stays].map(({ name }) => name),
    isPromoted: next !== undefined && (staysPromoted || isDone(part, 'promote')),
    held,
    stuck,
  };
}

/** Returns the resource's primitives, except inactive instances that exist only in the operation history. */
export function explainedPartsOf(resource: ClusterResource): readonly ClusterResource[] {
  return primitivesOf(resource).filter(
    ({ isRemoved, active }) => resource.isRemoved || !isRemoved || active.length > 0,
  );
}

/** Returns the nodes where the resource will run. A node is listed once for each primitive on it. */
export function placesOfResource(resource: ClusterResource): readonly NodeName[] {
  return primitivesOf(resource).flatMap((part) => partPlaceOf(part).places);
}

export function promotedPlacesOf(resource: ClusterResource): readonly NodeName[] {
  const parts = primitivesOf(resource).map(partPlaceOf);
  return parts.flatMap(({ isPromoted, places }) => (isPromoted ? places : []));
}

/** Returns true if the transition includes the task on `node`, or on any node if `node` is omitted. */
function isDone(part: ClusterResource, task: string, node?: ClusterNode): boolean {
  return actionsOf(part).some(
    (action) => action.task === task && action.isGraphed && (node ?? action.node) === action.node,
  );
}

/** Returns the start on `node` if it is required but unrunnable. */
function heldStart(part: ClusterResource, node: ClusterNode): ScheduledAction | undefined {
  const start = newestActionOf(part, 'start', node);
  if (start === undefined || start.isRunnable) return undefined;
  const isStopped = actionsOf(part).some(
    (action) => action.task === 'stop' && action.node === node && !action.isOptional,
  );
  return part.active.includes(node) && !isStopped ? undefined : start;
}

/** Returns a stop that will not run because its node is lost or has not joined yet. */
function stuckStop(part: ClusterResource): ScheduledAction | undefined {
  const stops = actionsOf(part).filter(
    ({ task, node }) => task === 'stop' && node !== undefined && part.active.includes(node),
  );
  return stops.find(
    (stop) => !stops.some(({ node, isGraphed }) => node === stop.node && isGraphed),
  );
}
