/**
 * Plays a history in which a person maintains and repairs the cluster while faults occur. Unlike a step, a move takes as
 * long as it needs, and does nothing if the manual would not allow it. Any part of a history is therefore valid too.
 */
import { watchCurrentMarks, watchOldMachines } from '../checks/past-authority.ts';
import { ExerciseFailure } from '../exercises/bench.ts';
import type { Move } from '../scenario/scenario.ts';
import type { Stage } from '../steps/step-kind.ts';
import type { Volume } from '../volume/volume.ts';
import { ADVICE } from './advice.ts';
import { INCIDENTS } from './incidents.ts';
import { MAINTENANCE } from './maintenance.ts';
import { finish, RECOVERY } from './recovery.ts';
import { REPLACEMENT } from './replacement.ts';
import { type MoveKinds, Site } from './site.ts';

/** The series `technician` picks from these moves, so an addition changes what its seeds draw. */
export const ROUTINE_MOVES: MoveKinds = {
  ...MAINTENANCE,
  ...RECOVERY,
  ...REPLACEMENT,
  ...INCIDENTS,
};
export const MOVE_KINDS: MoveKinds = { ...ROUTINE_MOVES, ...ADVICE };

/** Returns false after a violation. */
export function runTechnician(
  stage: Stage,
  moves: readonly Move[],
  volume: Volume | undefined,
): boolean {
  const { world } = stage;
  const site = new Site(stage, volume);
  watchCurrentMarks(world);
  watchOldMachines(world);
  try {
    for (const { kind, node, pauseMs } of moves) {
      world.log('world', `move: ${kind} ${node}`);
      site.bounds.onMove();
      if (kind in INCIDENTS) site.takenOut.onFault();
      MOVE_KINDS[kind]?.(site, world.host(node));
      site.run(pauseMs);
    }
    site.bounds.onMove();
    finish(site);
    site.end();
    return true;
  } catch (cause) {
    if (cause instanceof ExerciseFailure) return false;
    throw cause;
  }
}
