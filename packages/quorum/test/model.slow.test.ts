/** Explores short sequences in every quorum mode. `model.release.test.ts` explores longer ones. */
import t from 'tap';
import { testModes } from './support/model.ts';

for (const [nodes, length] of [
  [2, 5],
  [3, 4],
  [4, 3],
] as const)
  void t.test(`${nodes} nodes, ${length} events`, (t) => {
    testModes(t, nodes, length);
    t.end();
  });
