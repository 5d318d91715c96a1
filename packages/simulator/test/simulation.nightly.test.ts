/** Simulations that take too long for the gate: more seeds, and repeated splits of a pair. */
import { decodeCibFile } from '@holdfast/cib';
import { verifyCibWithFencing } from '@holdfast/fencing';
import t from 'tap';
import { type SeedOutcome, runSimulationBatch } from '#src/batch.js';
import { drawPlan, type PlantedBug } from '#src/plan.js';
import { firstViolation, story, WORKERS } from './support/batches.ts';

void t.test('seeds 21 to 60 violate no invariant', async (t) => {
  const { seen, outcome } = await firstViolation(40, undefined, 21);
  t.equal(outcome, undefined, story(outcome));
  t.equal(seen, 40);
});

async function cutViolation(
  count: number,
  plant: PlantedBug | undefined,
): Promise<{ readonly shots: number; readonly outcome: SeedOutcome | undefined }> {
  let outcome: SeedOutcome | undefined;
  let shots = 0;
  const seeds = Array.from({ length: count }, (_, index) => index + 1);
  const order = { choice: { plant, cuts: 10 }, isStory: false, isKeepGoing: false };
  await runSimulationBatch(seeds, WORKERS, order, (each) => {
    shots += each.shots;
    if (each.violation !== undefined) outcome ??= each;
  });
  return { shots, outcome };
}

void t.test('150 cuts of a pair with delays: never both down, whatever devices take', async (t) => {
  const { shots, outcome } = await cutViolation(15, undefined);
  t.equal(outcome, undefined, story(outcome));
  t.ok(shots > 50, `${shots} shots`);
});

void t.test('without delays the linter warns, and both go down', async (t) => {
  const { outcome } = await cutViolation(15, 'no-delay');
  t.equal(outcome?.violation?.checker, 'one-survivor', story(outcome));
  t.match(outcome?.violation?.text, /both nodes were fenced in one network split/);
  const warnings = (plant: PlantedBug | undefined): number[] =>
    Array.from({ length: 30 }, (_, index) => {
      const { firstCib } = drawPlan({ seed: index + 1, cuts: 1, plant });
      const read = decodeCibFile(firstCib);
      if (!read.ok) throw new Error('the drawn configuration is read');
      return verifyCibWithFencing(read.value.root).filter(({ what }) =>
        what.includes('may fence each other'),
      ).length;
    });
  t.same(new Set(warnings('no-delay')), new Set([1]), 'every time, once');
  t.same(new Set(warnings(undefined)), new Set([0]), 'and never where there is one');
});
