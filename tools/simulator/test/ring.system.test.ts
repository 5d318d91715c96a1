/**
 * Simulates rings from seeds. Under any network behavior, every guarantee of extended virtual synchrony must hold,
 * and a single ring must eventually form. `npm run sim:ring -- --seeds 20000` runs many more seeds.
 */
import t from 'tap';
import { RING_SIMULATOR_BUGS } from '#src/ring/planted-ring-bugs.js';
import { simulateRing } from '#src/ring/simulate-ring.js';

const SEEDS = 200;
/** Number of seeds within which an injected bug must be found. */
const PLANT_SEEDS = 40;

void t.test('under any network behavior, members deliver identically and one ring forms', (t) => {
  let memberships = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { broken, rings } = simulateRing({ seed });
    memberships += rings;
    const [first] = broken;
    if (first !== undefined) t.fail(`seed ${seed} violates ${first.rule}: ${first.text}`);
  }
  t.ok(memberships > 10 * SEEDS, `${SEEDS} seeds, ${memberships} memberships`);
  t.end();
});

void t.test('every injected protocol bug is found', (t) => {
  const names = Object.keys(RING_SIMULATOR_BUGS);
  t.ok(names.length >= 12, `${names.length} injected bugs`);
  for (const plant of names) {
    let found: string | undefined;
    for (let seed = 1; seed <= PLANT_SEEDS && found === undefined; seed += 1) {
      const [first] = simulateRing({ seed, plant }).broken;
      if (first !== undefined) found = `seed ${seed}: ${first.rule}: ${first.text}`;
    }
    t.ok(found !== undefined, `${plant}: ${found ?? 'not found'}`);
  }
  t.end();
});

void t.test('the same seed gives the same run', (t) => {
  for (const seed of [3, 7, 11]) {
    const once = simulateRing({ seed });
    t.equal(simulateRing({ seed }).digest, once.digest, `seed ${seed}`);
    t.not(
      simulateRing({ seed: seed + 1 }).digest,
      once.digest,
      'a different seed gives a different run',
    );
  }
  t.end();
});
