/** Removes each safeguard of fast failover from the compiled code in memory, and checks that a unit test then fails. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { loadMutations, type Mutation } from '#src/mutants/mutation.js';

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const DIRECTORY = pathOf('../safeguards');

const TESTS: Readonly<Record<string, readonly string[]>> = {
  'power-monitor': ['evidence', 'trust', 'neighbor'],
  links: ['silence'],
  fencer: ['power-evidence'],
};

function failsATest({ name, edits }: Mutation): boolean {
  const edited = edits[0]?.file.split('/')[1] ?? '';
  // The power monitor's tests cover the wait of a waiver and the key of a drill, which `fencing` calculates.
  const owner = edited === 'fencing' ? 'power-monitor' : edited;
  const env = { ...process.env, HOLDFAST_MUTATION: name, HOLDFAST_MUTATIONS_DIRECTORY: DIRECTORY };
  return (TESTS[owner] ?? []).some((test) => {
    const file = pathOf(`../../../packages/${owner}/dist-test/${test}.test.js`);
    const { stdout } = spawnSync(
      process.execPath,
      ['--import', pathOf('../dist/mutants/register.js'), file],
      { env, encoding: 'utf8' },
    );
    return /^not ok /m.test(stdout);
  });
}

for (const mutation of loadMutations(DIRECTORY))
  t.ok(failsATest(mutation), `a test detects: ${mutation.change}`);
