/** Tests repeated splits of a two-node cluster whose fence devices vary in speed. */
import { verifyCibWithFencing } from '@holdfast/fencing';
import t from 'tap';
import { type Outcome, runBatch } from '#src/batch.js';
import { cibElement } from '#src/cluster/cib.js';
import { drawScenario } from '#src/draw/scenario.js';
import type { ClusterDesign } from '#src/scenario/scenario.js';

const CHOICES = Array.from({ length: 15 }, (_, index) => ({ seed: index + 1, cuts: 10 }));

async function runSplits(mutation?: string): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  await runBatch(CHOICES, 2, { mutation }, (outcome) => outcomes.push(outcome));
  return outcomes;
}

void t.test('150 splits with delays never take both nodes down, at any device speed', async (t) => {
  const outcomes = await runSplits();
  t.same(
    outcomes.flatMap(({ violation }) => violation ?? []),
    [],
  );
  t.ok(outcomes.reduce((sum, { shots }) => sum + shots, 0) > 50, 'most splits lead to fencing');
});

void t.test('without delays, verification warns and the wrong node goes down', async (t) => {
  t.equal((await runSplits('no-delay')).at(-1)?.violation?.checker, 'one-survivor');
  const warnings = (cluster: ClusterDesign): number =>
    verifyCibWithFencing(cibElement(cluster)).filter(({ what }) =>
      what.includes('may fence each other'),
    ).length;
  const clusters = CHOICES.map((choice) => drawScenario(choice).cluster);
  t.same(new Set(clusters.map(warnings)), new Set([0]), 'no design with a delay gets a warning');
  const undelayed = clusters.map((cluster) => {
    const copy = { ...cluster };
    delete copy.delay;
    return copy;
  });
  t.same(new Set(undelayed.map(warnings)), new Set([1]), 'every design without one gets a warning');
});
