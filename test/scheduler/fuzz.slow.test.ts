/** Fuzzes the scheduler with a few hundred mutated CIBs. `npm run fuzz -- scheduler` runs any number. */
import t from 'tap';
import { readCib } from '@holdfast/cib';
import { fuzz, treesIn } from './fuzz-run.ts';
import { mutate } from './fuzz-mutate.ts';
import { GOLDEN_CASES, SCHEDULER_COLLECTIONS } from '@holdfast/base/test/scheduler-cases.js';

for (const collection of SCHEDULER_COLLECTIONS) {
  const { name, skip } = collection;
  void t.test(
    `every mutated ${name} CIB that parses is scheduled in bounded time`,
    { skip },
    async (t) => {
      const { wrong, refused, runs } = await fuzz({
        runs: 300,
        seed: 20,
        trees: treesIn(collection),
      });
      t.equal(wrong, undefined);
      t.ok(refused > 0 && refused < runs / 2, `${refused} of ${runs} were rejected`);
    },
  );
}

void t.test('a mutation changes the document', (t) => {
  const [tree] = treesIn(GOLDEN_CASES);
  t.ok(tree !== undefined, 'a recorded case exists');
  if (tree !== undefined) {
    const unchanged = mutate(tree, []);
    const changed = mutate(tree, [{ kind: 'value', at: 5, which: 0, value: 'strange' }]);
    t.not(changed, unchanged);
    t.match(changed, /strange/);
    t.match(
      readCib(mutate(tree, [{ kind: 'nest', at: 0, times: 120 }])),
      { ok: false },
      'excessive nesting is rejected',
    );
  }
  t.end();
});
