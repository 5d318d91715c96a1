/** Runs the random faults on enough seeds to reach races that occur about once in ten thousand runs. */
import t from 'tap';
import { runRandomFaults } from './random-faults.ts';

const SEEDS = 9000;

for (const fencing of ['resource-and-stonith', 'dont-care'] as const) {
  void t.test(`no invariant is violated with fencing ${fencing}`, (t) => {
    const violations = Array.from({ length: SEEDS }, (_, seed) => ({
      seed,
      violation: runRandomFaults(seed, fencing).violation,
    })).filter(({ violation }) => violation !== undefined);
    t.same(violations, []);
    t.end();
  });
}
