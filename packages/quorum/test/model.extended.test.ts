/** Explores longer sequences than `model.release.test.ts`. */
import t from 'tap';
import { testModes } from './support/model.ts';

for (const [nodes, length] of [
  [2, 10],
  [3, 7],
  [4, 5],
] as const)
  void t.test(`${nodes} nodes, ${length} events`, (t) => {
    testModes(t, nodes, length);
    t.end();
  });
