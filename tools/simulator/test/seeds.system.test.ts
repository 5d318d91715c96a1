/** Runs the scenarios of the bugs that the simulator has found, and a few seeds on each level. */
import t from 'tap';
import { EXERCISES } from '#src/exercises/exercises.js';
import { outcomeOf } from '#src/outcome.js';
import { parseScenario } from '#src/scenario/file.js';
import { SCENARIOS } from './support/scenario-files.js';

for (const { file, text, scenario } of SCENARIOS)
  void t.test(`${file} violates no check, and logs what it was kept for`, (t) => {
    const { keptFor, description } = scenario;
    t.has(parseScenario(text), { ok: true });
    const { violation, story } = outcomeOf(scenario, { isStory: true });
    t.equal(violation, undefined, description ?? '');
    if (keptFor === undefined) t.fail('add keptFor');
    else if ('logged' in keptFor)
      t.ok(
        story.some((line) => line.includes(keptFor.logged)),
        keptFor.logged,
      );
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
