/** Tests that the scheduler's result does not depend on the order of elements whose order has no meaning. */
import t from 'tap';
import { prng } from '@holdfast/base';
import { formatXml, type XmlElement } from '@holdfast/cib';
import { simulate } from '@holdfast/scheduler';
import { treesIn } from './fuzz-run.ts';
import { SCHEDULER_COLLECTIONS } from '@holdfast/base/test/scheduler-cases.js';
import { shuffle } from './shuffle.ts';

/** Returns the actions, edges and scores in sorted order. */
function decided(tree: XmlElement): readonly string[] {
  const { dot, scores } = simulate(formatXml(tree));
  return [...new Set(dot.split('\n'))].sort().concat(scores.split('\n').sort());
}

for (const collection of SCHEDULER_COLLECTIONS) {
  const { name, skip } = collection;
  void t.test(
    `every ${name} case gives the same result with its elements shuffled`,
    { skip },
    (t) => {
      const chance = prng(1);
      const trees = treesIn(collection).map((tree) => ({ tree, other: shuffle(tree, chance) }));
      const changed = trees.filter(({ tree, other }) => formatXml(tree) !== formatXml(other));
      t.ok(changed.length > trees.length * 0.9, 'shuffling changes most of the cases');
      const wrong = changed.flatMap(({ tree, other }) => {
        const [before, after] = [decided(tree), decided(other)];
        const at = before.findIndex((line, index) => line !== after[index]);
        if (at < 0 && before.length === after.length) return [];
        return [`${formatXml(other).slice(0, 300)}: ${before[at] ?? ''} / ${after[at] ?? ''}`];
      });
      t.same(wrong, []);
      t.end();
    },
  );
}
