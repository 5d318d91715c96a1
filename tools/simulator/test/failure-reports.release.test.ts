import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { runBatch, type Outcome } from '#src/batch.js';
import type { CoverageReport } from '#src/report/coverage.js';
import { formatScenario, parseScenario } from '#src/scenario/file.js';
import type { Scenario } from '#src/scenario/scenario.js';
import { SMALL_SCENARIO } from './support/small-scenario.ts';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const MUTATION = 'no-fence-wait';

/** With the mutation, the recovery does not wait for the fencing. Only the crash is needed to show that. */
const FAILING: Scenario = {
  ...SMALL_SCENARIO,
  steps: [
    { atMs: 100, kind: 'write', value: 'attribute' },
    { atMs: 300, kind: 'cleanup' },
    { atMs: 500, kind: 'stall', forMs: 50 },
    ...SMALL_SCENARIO.steps,
    { atMs: 1100, kind: 'review-lost-changes' },
  ],
};

void t.test('a failure is shrunk to the step that causes it', async (t) => {
  const outcomes: Outcome[] = [];
  await runBatch([FAILING], 1, { mutation: MUTATION, isShrinking: true }, (outcome) =>
    outcomes.push(outcome),
  );
  const [{ violation, shrunk } = {}] = outcomes;
  t.ok(violation);
  t.equal(shrunk?.violation?.checker, violation?.checker);
  t.same(
    shrunk?.scenario.steps.map(({ kind }) => kind),
    ['crash-daemon'],
  );
  t.ok(shrunk && parseScenario(formatScenario(shrunk.scenario)).ok);
});

void t.test(
  'a failure with an injected bug is saved with its timeline, and its coverage is reported',
  (t) => {
    const cwd = t.testdir({ 'in.json': formatScenario(FAILING) });
    const words = ['in.json', '--plant', MUTATION, '--save', 'out/a.json', '--coverage', '--json'];
    const { status, stdout } = spawnSync(process.execPath, [MAIN, ...words], {
      cwd,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    const read = (path: string): string => readFileSync(join(cwd, path), 'utf8');
    t.equal(status, 1);
    t.match(stdout, 'timeline: out/a.html');
    t.match(read('out/a.html'), 'VIOLATED');

    const { coverage } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '') as {
      coverage: CoverageReport;
    };
    const { effects, events, steps, packages, unreachedBranches } = coverage;
    t.ok(effects.unreached.includes('secret-file') && !effects.unreached.includes('run-device'));
    t.ok(events.unreached.includes('fence-by-hand') && !events.unreached.includes('fence-started'));
    t.notOk(events.unreached.includes('signal'), 'no state machine logs this event');
    t.ok(steps.unreached.includes('split') && !steps.unreached.includes('crash-daemon'));
    const { reached = 0, total = 0 } = packages['fencer'] ?? {};
    t.ok(reached > 0 && reached < total);
    const inFencer = unreachedBranches.filter(({ file }) =>
      file.startsWith('packages/fencer/src/'),
    );
    t.equal(inFencer.length, total - reached);
    t.equal(
      read('sim-failures/unreached-branches.txt').trimEnd().split('\n').length,
      unreachedBranches.length,
    );
    t.end();
  },
);
