/**
 * Tests that a node that has just started cannot break a tie, because it does not know which half won the last split.
 */
import { runChains } from './support/chains.ts';

runChains([
  {
    rows: 'T5.33: a tie-break node that was restarted',
    rules: { nodes: 4, atb: 'lowest' },
    steps: [
      ['up 1,2,3,4', '{1,2,3,4}:Q t4/EV4/q3'],
      ['split 12|34', '{1,2}:Q t2/EV4/q3; {3,4}:– t2/EV4/q3'],
      ['crash 1', '{2}:– t1/EV4/q3; {3,4}:– t2/EV4/q3'],
      ['up 1', '{1,2}:– t2/EV4/q3; {3,4}:– t2/EV4/q3'],
      ['split 1234', '{1,2,3,4}:Q t4/EV4/q3'],
    ],
  },
]);
