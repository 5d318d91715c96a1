/** Finds the constraints created by `resource move --until-done` that can be removed without triggering any action. */
import type { EpochMs } from '@holdfast/base';
import type { Cib, LocationConstraint } from '@holdfast/cib';
import { type ClusterResource, everyResourcePart, readClusterStatus } from '@holdfast/status';
import { schedule } from './schedule.ts';

function movesUntilDone({ configuration }: Cib): readonly LocationConstraint[] {
  return configuration.constraints.filter(
    (constraint): constraint is LocationConstraint =>
      constraint.kind === 'location' && constraint.manual?.isUntilDone === true,
  );
}

export function hasMovesUntilDone(cib: Cib): boolean {
  return movesUntilDone(cib).length > 0;
}

/**
 * Returns the IDs of the constraints whose resource has reached the requested node and would stay there even without
 * the constraint. Call this only when the cluster is idle.
 */
export function finishedManualMoves(cib: Cib, now: EpochMs): readonly string[] {
  const moves = movesUntilDone(cib);
  if (moves.length === 0) return [];
  const { resources } = readClusterStatus(cib, now);
  const parts = [...everyResourcePart(resources)];
  return moves
    .filter((move) => isWhereItShould(move, parts) && wouldStay(cib, move, now))
    .map(({ id }) => id);
}

function isWhereItShould(
  { what, node, score }: LocationConstraint,
  parts: readonly ClusterResource[],
): boolean {
  if (what.kind !== 'resource' || node === undefined || score === undefined) return false;
  const moved = parts.filter(({ id, xmlId }) => id === what.id || xmlId === what.id);
  const primitives = [...everyResourcePart(moved)].filter(({ variant }) => variant === 'primitive');
  // An unmanaged resource stays in place only during maintenance. Without the constraint, it would move back
  // afterward.
  if (primitives.some(({ isManaged }) => !isManaged)) return false;
  const places = primitives.flatMap(({ active }) => active.map(({ name }) => name));
  return score > 0 ? places.includes(node) : places.length > 0 && !places.includes(node);
}

function wouldStay(cib: Cib, move: LocationConstraint, now: EpochMs): boolean {
  const { configuration } = cib;
  const constraints = configuration.constraints.filter((each) => each !== move);
  const without = { ...cib, configuration: { ...configuration, constraints } };
  return schedule({ cib: without, now }).graph.actions.length === 0;
}
