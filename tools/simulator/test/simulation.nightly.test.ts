/** Simulations that take too long for the regular test run: more seeds, and repeated splits of a two-node cluster. */
import { decodeCibFile } from '@holdfast/cib';
import { verifyCibWithFencing } from '@holdfast/fencing';
import { drawPlan, type PlantedBug } from '@holdfast/simulator';
import t from 'tap';
import { type SeedOutcome, runSimulationBatch } from '#src/batch.js';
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

void t.test(
  '150 splits of two nodes with delays never take both down, at any device speed',
  async (t) => {
    const { shots, outcome } = await cutViolation(15, undefined);
    t.equal(outcome, undefined, story(outcome));
    t.ok(shots > 50, `${shots} fencing operations`);
  },
);

void t.test('without delays, verification warns and both nodes go down', async (t) => {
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
  t.same(new Set(warnings('no-delay')), new Set([1]), 'every plan without delays gets one warning');
  t.same(new Set(warnings(undefined)), new Set([0]), 'no plan with a delay gets a warning');
});
