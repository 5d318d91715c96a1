/** Runs a few seeds of the series `advice`. The mutations `*-advises-unfencing` test that it finds harmful advice. */
import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { simulate } from '#src/run/simulate.js';

void t.test('the pasted advice loses no write', (t) => {
  for (const seed of [1, 2, 3, 4]) {
    const drawn = drawScenario({ seed, level: 'memberships', exercise: 'advice' });
    t.equal(simulate(drawn).violation, undefined, `seed ${seed}`);
  }
  t.end();
});
