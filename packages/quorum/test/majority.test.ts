/** Tests the number of votes that a majority needs, for any value of the expected votes. */
import t from 'tap';
import { votesNeeded } from '#src/votes.js';
import { configOf } from './support/cluster.ts';

void t.test('two disconnected partitions never both have a majority', (t) => {
  const config = configOf({ nodes: 5 }, 1);
  for (const [expected, present, needed] of [
    [5, 2, 3],
    [4, 2, 3],
    [3, 5, 3],
    [2, 4, 3],
  ] as const) {
    t.equal(votesNeeded(config, expected, present), needed, `${present} of ${expected} expected`);
  }
  t.equal(
    votesNeeded(configOf({ nodes: 2, twoNode: true }, 1), 2, 1),
    1,
    'two_node is the exception',
  );
  t.end();
});
