/** Runs the exercise for which a volume was drawn. */
import { Bench, ExerciseFailure } from '../exercises/bench.ts';
import { liveMigration } from '../migration/live-migration.ts';
import type { Stage } from '../steps/step-kind.ts';
import { diskFaults } from '../volume/disk-faults.ts';
import type { Volume } from '../volume/volume.ts';

/** Adds the nodes that may be fenced to `expendable`. Returns false after a violation. */
export function runVolumeExercise(stage: Stage, volume: Volume, expendable: Set<string>): boolean {
  try {
    if (volume.allowsMigration)
      liveMigration(new Bench(stage, 'live-migration', expendable), volume);
    else diskFaults(new Bench(stage, 'disk-faults', expendable), volume);
    return true;
  } catch (cause) {
    if (cause instanceof ExerciseFailure) return false;
    throw cause;
  }
}
