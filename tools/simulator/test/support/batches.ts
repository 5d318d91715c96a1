/** Runs batches of seeds, and describes the first violation. */
import type { PlantedBug } from '@holdfast/simulator';
import { type SeedOutcome, runSimulationBatch } from '#src/batch.js';

export const WORKERS = 2;

export async function firstViolation(
  count: number,
  plant: PlantedBug | undefined,
  firstSeed = 1,
): Promise<{ readonly seen: number; readonly outcome: SeedOutcome | undefined }> {
  let outcome: SeedOutcome | undefined;
  let seen = 0;
  const seeds = Array.from({ length: count }, (_, index) => firstSeed + index);
  const order = { choice: { plant }, isStory: false, isKeepGoing: false };
  await runSimulationBatch(seeds, WORKERS, order, (each) => {
    seen += 1;
    if (each.violation !== undefined) outcome ??= each;
  });
  return { seen, outcome };
}

export function story(outcome: SeedOutcome | undefined): string {
  if (outcome?.violation === undefined) return 'no violation';
  const { seed, violation, story: lines } = outcome;
  return `seed ${seed}, ${violation.checker}: ${violation.text}\n${lines.slice(-40).join('\n')}`;
}
