/**
 * Tests that the walkthroughs in docs/internals/architecture.md name existing functions, in the order in which they are called.
 */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { type ExportedFunction, traceCalls } from './call-trace.js';
import { failedMonitor, lostToken, newPrimitive, type Scenario } from './scenarios.js';

const PAGE = readFileSync(
  new URL('../../../docs/internals/architecture.md', import.meta.url),
  'utf8',
);

const WALKS: readonly (readonly [string, Scenario])[] = [
  ['From a lost token to a running service', lostToken],
  ['From `crm configure primitive` to a running service', newPrimitive],
  ['From a failed monitor to a restart', failedMonitor],
];

/** Returns the rows of the table under a heading, which have the form `| name | file | what happens |`. */
function walkOf(page: string, heading: string): readonly ExportedFunction[] {
  const [, below = ''] = page.split(`\n### ${heading}\n`);
  const [section = ''] = below.split('\n#');
  return [...section.matchAll(/^\| `(\w+)` +\| `([^`]+)` +\|/gm)].map(
    ([, name = '', file = '']) => ({ name, file }),
  );
}

for (const [heading, scenario] of WALKS) {
  void t.test(heading, async (t) => {
    const walk = walkOf(PAGE, heading);
    t.ok(walk.length > 10, 'the page contains the walkthrough');
    const trace = await traceCalls(walk);
    t.teardown(trace.end);
    t.same(trace.missing, [], 'every function is exported by its file');
    await scenario(t, trace.begin);
    t.same(
      trace.calls(),
      walk.map(({ name }) => name),
      'the functions are first called in the documented order',
    );
  });
}

void t.test('a missing function and a different call order are detected', async (t) => {
  const file = 'node/src/deadline.ts';
  const page = `\n### A\n| \`nodeDeadline\` | \`${file}\` | x |\n| \`noSuch\`  | \`${file}\` | y |\n## B\n| \`c\` | \`d\` |\n`;
  const walk = walkOf(page, 'A');
  t.same(walk, [
    { name: 'nodeDeadline', file },
    { name: 'noSuch', file },
  ]);
  const trace = await traceCalls([
    ...walk,
    { name: 'parseScore', file: 'base/src/values/score.ts' },
    { name: 'formatScore', file: 'base/src/values/score.ts' },
  ]);
  t.teardown(trace.end);
  t.same(trace.missing, [`noSuch in ${file}`]);
  const { formatScore, parseScore, ZERO_SCORE } = await import('@holdfast/base');
  parseScore('1');
  trace.begin();
  formatScore(ZERO_SCORE);
  parseScore('1');
  formatScore(ZERO_SCORE);
  t.same(trace.calls(), ['formatScore', 'parseScore']);
});
