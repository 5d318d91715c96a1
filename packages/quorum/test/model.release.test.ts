/** Explores every short sequence of events in every quorum mode. */
import t from 'tap';
import { testModes } from './support/model.ts';

for (const [nodes, length] of [
  [2, 8],
  [3, 6],
  [4, 4],
] as const)
  void t.test(`${nodes} nodes, ${length} events`, (t) => {
    testModes(t, nodes, length);
    t.end();
  });
