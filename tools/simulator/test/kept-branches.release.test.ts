/** Checks that a scenario that was kept for a branch still reaches it, by running it with and without the branch. */
import t from 'tap';
import { installEditSwitch } from '#src/mutants/switch.js';
import { SCENARIOS } from './support/scenario-files.js';

const KEPT = SCENARIOS.flatMap(({ file, scenario }) => {
  const { keptFor } = scenario;
  return keptFor !== undefined && 'file' in keptFor ? [{ file, scenario, edit: keptFor }] : [];
});

// The switch must be installed before the product is loaded.
const code = await installEditSwitch(KEPT.map(({ edit }) => edit));
const { outcomeOf } = await import('#src/outcome.js');

for (const { file, scenario, edit } of KEPT)
  void t.test(`${file} reaches the branch that it was kept for`, (t) => {
    if (code.canApply([edit])) {
      const { hash } = outcomeOf(scenario);
      code.apply([edit]);
      t.not(outcomeOf(scenario).hash, hash, 'the history is different without the branch');
      code.apply([]);
    } else t.fail(`update keptFor: no function of ${edit.file} contains its text exactly once`);
    t.end();
  });
