/** Checks the safety of the state machine under random commands, power cuts and link failures. */
import type { FencingPolicy, InjectedBug } from '@holdfast/simulated-drbd';
import t from 'tap';
import { type RandomRun, runRandomFaults } from './random-faults.ts';

const FIRST_SEED = (Number(process.env['DRAWS'] ?? '1') - 1) * 1000 + 1;

function runSeeds(
  count: number,
  fencing: FencingPolicy,
  injectedBug?: InjectedBug,
): readonly (RandomRun & { readonly seed: number })[] {
  return Array.from({ length: count }, (_, index) => {
    const seed = FIRST_SEED + index;
    return { seed, ...runRandomFaults(seed, fencing, injectedBug) };
  });
}

const hasViolation = ({ violation }: RandomRun): boolean => violation !== undefined;

void t.test('with fencing, no acknowledged write is lost and the nodes reconnect', (t) => {
  const runs = runSeeds(300, 'resource-and-stonith');
  t.same(runs.filter(hasViolation), []);
  t.ok(runs.reduce((sum, run) => sum + run.acknowledgedWrites, 0) > 1000, 'writes succeed');
  t.end();
});

void t.test(
  'without fencing, the nodes keep every acknowledged write or refuse to connect',
  (t) => {
    const runs = runSeeds(200, 'dont-care');
    t.same(runs.filter(hasViolation), []);
    t.same(new Set(runs.map(({ isSplit }) => isSplit)), new Set([true, false]), 'both occur');
    t.end();
  },
);

for (const bug of ['acknowledge-early', 'promote-outdated'] as const) {
  void t.test(`the injected bug ${bug} loses acknowledged writes`, (t) => {
    const seeds = Array.from({ length: 1000 }, (_, index) => FIRST_SEED + index);
    const losesWrite = (seed: number): boolean =>
      runRandomFaults(seed, 'resource-and-stonith', bug).violation?.includes('lacks') === true;
    t.ok(seeds.some(losesWrite));
    t.end();
  });
}
