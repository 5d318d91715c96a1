/** Runs the scenarios of the bugs that the simulator has found, and a few seeds on each level. */
import { readdirSync, readFileSync } from 'node:fs';
import t from 'tap';
import { installEditSwitch } from '#src/mutants/switch.js';
import type { ScenarioFile } from '#src/scenario/file.js';

const DIRECTORY = new URL('../scenarios/', import.meta.url);
const SCENARIOS = readdirSync(DIRECTORY).map((file) => {
  const text = readFileSync(new URL(file, DIRECTORY), 'utf8');
  return { file, text, scenario: JSON.parse(text) as ScenarioFile };
});

// The switch must be installed before the product is loaded.
const code = await installEditSwitch(
  SCENARIOS.flatMap(({ scenario: { keptFor } }) =>
    keptFor !== undefined && 'file' in keptFor ? [keptFor] : [],
  ),
);
const { outcomeOf } = await import('#src/outcome.js');
const { EXERCISES } = await import('#src/exercises/exercises.js');
const { parseScenario } = await import('#src/scenario/file.js');

for (const { file, text, scenario } of SCENARIOS)
  void t.test(`${file} violates no check, and reaches the branch that it was kept for`, (t) => {
    const { keptFor, description } = scenario;
    t.has(parseScenario(text), { ok: true });
    const { violation, story, hash } = outcomeOf(scenario, { isStory: true });
    t.equal(violation, undefined, description ?? '');
    if (keptFor === undefined) t.fail('add keptFor');
    else if ('logged' in keptFor)
      t.ok(
        story.some((line) => line.includes(keptFor.logged)),
        keptFor.logged,
      );
    else if (code.canApply([keptFor])) {
      code.apply([keptFor]);
      t.not(outcomeOf(scenario).hash, hash, 'the history is different without the branch');
      code.apply([]);
    } else t.fail(`update keptFor: no function of ${keptFor.file} contains its text exactly once`);
    t.end();
  });

void t.test('every exercise meets its expectations', (t) => {
  for (const exercise of Object.keys(EXERCISES))
    t.equal(outcomeOf({ seed: 1, level: 'memberships', exercise }).violation, undefined, exercise);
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
