/** Where a resource is, where it will be, and what holds up its start or its stop. */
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
  /** Those of them that are lost: what became of it there, nobody knows. */
  readonly lost: readonly NodeName[];
  /** Where it will run, or stays although it should not; undefined: nowhere. */
  readonly next: NodeName | undefined;
  /** The same, and wherever else it is not stopped. */
  readonly places: readonly NodeName[];
  readonly isPromoted: boolean;
  /** It has a node, and cannot start there. */
  readonly held: ScheduledAction | undefined;
  /** It is to stop, and cannot. */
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

/** Without the instances that only the history knows of, and that run nowhere. */
export function explainedPartsOf(resource: ClusterResource): readonly ClusterResource[] {
  return primitivesOf(resource).filter(
    ({ isRemoved, active }) => resource.isRemoved || !isRemoved || active.length > 0,
  );
}

/** Where it, or any part of it, will run; a node once for each. */
export function placesOfResource(resource: ClusterResource): readonly NodeName[] {
  return primitivesOf(resource).flatMap((part) => partPlaceOf(part).places);
}

export function promotedPlacesOf(resource: ClusterResource): readonly NodeName[] {
  const parts = primitivesOf(resource).map(partPlaceOf);
  return parts.flatMap(({ isPromoted, places }) => (isPromoted ? places : []));
}

/** Without a node: anywhere. */
function isDone(part: ClusterResource, task: string, node?: ClusterNode): boolean {
  return actionsOf(part).some(
    (action) => action.task === task && action.isGraphed && (node ?? action.node) === action.node,
  );
}

/** The start that is needed there and cannot be done. */
function heldStart(part: ClusterResource, node: ClusterNode): ScheduledAction | undefined {
  const start = newestActionOf(part, 'start', node);
  if (start === undefined || start.isRunnable) return undefined;
  const isStopped = actionsOf(part).some(
    (action) => action.task === 'stop' && action.node === node && !action.isOptional,
  );
  return part.active.includes(node) && !isStopped ? undefined : start;
}

/** Nobody stops it there: its node is lost, or has not joined yet. */
function stuckStop(part: ClusterResource): ScheduledAction | undefined {
  const stops = actionsOf(part).filter(
    ({ task, node }) => task === 'stop' && node !== undefined && part.active.includes(node),
  );
  return stops.find(
    (stop) => !stops.some(({ node, isGraphed }) => node === stop.node && isGraphed),
  );
}
