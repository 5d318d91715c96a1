/** Tests repeated splits of a two-node cluster whose fence devices vary in speed. */
import t from 'tap';
import { type BatchOptions, type Outcome, runBatch } from '#src/batch.js';
import { drawScenario } from '#src/draw/scenario.js';

const CHOICES = Array.from({ length: 15 }, (_, index) => ({ seed: index + 13, cuts: 10 }));

async function runSplits(options: BatchOptions = {}): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  await runBatch(CHOICES, 2, options, (outcome) => outcomes.push(outcome));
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

void t.test('without delays, the wrong node goes down', async (t) => {
  const outcomes = await runSplits({ mutation: 'no-delay', soleChecker: 'one-survivor' });
  t.equal(outcomes.at(-1)?.violation?.checker, 'one-survivor');
  const mistakes = CHOICES.flatMap((choice) => drawScenario(choice).cluster.delay?.mistake ?? []);
  t.ok(mistakes.length > 0, 'some designs rely on the delay that the cluster adds');
});
