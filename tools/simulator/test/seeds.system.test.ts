import t from 'tap';
import { firstViolation, story } from './support/batches.ts';

void t.test('seeds 1 to 20 violate no invariant', async (t) => {
  const { seen, outcome } = await firstViolation(20, undefined);
  t.equal(outcome, undefined, story(outcome));
  t.equal(seen, 20);
});
