/** Runs the scenarios of the bugs that the simulator has found, and a few seeds on each level. */
import { readdirSync, readFileSync } from 'node:fs';
import t from 'tap';
import { outcomeOf } from '#src/outcome.js';
import { parseScenario } from '#src/scenario/file.js';

const SCENARIOS = new URL('../scenarios/', import.meta.url);

void t.test('the scenarios of fixed bugs violate no check', (t) => {
  for (const file of readdirSync(SCENARIOS)) {
    const read = parseScenario(readFileSync(new URL(file, SCENARIOS), 'utf8'));
    if (read.ok)
      t.equal(
        outcomeOf(read.value).violation,
        undefined,
        `${file}: ${read.value.description ?? ''}`,
      );
    else t.fail(`${file}: ${read.fault}`);
  }
  t.end();
});

for (const [level, count] of [
  ['packets', 10],
  ['memberships', 20],
] as const) {
  void t.test(`${count} seeds violate no check on the level ${level}`, (t) => {
    for (let seed = 1; seed <= count; seed += 1)
      t.equal(outcomeOf({ seed, level }).violation, undefined, `seed ${seed}`);
    t.end();
  });
}
