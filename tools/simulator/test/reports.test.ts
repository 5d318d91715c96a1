import { existsSync } from 'node:fs';
import t from 'tap';
import { outcomeOf } from '#src/outcome.js';
import { outlineCode, unexecuted } from '#src/report/branches.js';
import {
  NOT_SIMULATED,
  OTHER_CODE,
  REPOSITORY_URL,
  SAFETY_CODE,
} from '#src/report/measured-code.js';
import { offsetBeforeEdits } from '#src/report/measured-files.js';
import { formatReplayPage, replayTimeline } from '#src/report/page.js';
import { SMALL_SCENARIO } from './support/small-scenario.ts';

void t.test('the timeline shows the step, the fencing and the failover', (t) => {
  const outcome = outcomeOf(SMALL_SCENARIO, { replays: 'all' });
  const { replay } = outcome;
  if (replay === undefined) throw new Error('the outcome has no replay');
  const { lanes } = replayTimeline(outcome, replay);
  const startOf = (lane: string, text: string): number =>
    lanes.find(({ name }) => name === lane)?.spans.find((span) => span.text.includes(text))
      ?.fromMs ?? NaN;
  const victim = replay.steps[0]?.node ?? '';
  const survivor = victim === 'haone' ? 'hatwo' : 'haone';
  const crashedAt = startOf(`${victim} daemon`, 'crashed');
  const fencedAt = startOf(`${victim} power`, 'fenced');
  t.equal(startOf('crash-daemon', victim), crashedAt);
  t.ok(startOf(`db on ${victim}`, 'promoted') < crashedAt);
  t.ok(crashedAt < startOf(`fencing of ${victim}`, 'pending'));
  t.ok(crashedAt < startOf(`bmc-${victim}`, `by ${survivor}`));
  t.match(lanes.find(({ name }) => name === `bmc-${victim}`)?.spans, [{ toMs: fencedAt }]);
  t.ok(fencedAt < startOf(`db on ${survivor}`, 'promoted'));

  const violation = { checker: 'two-owners', at: outcome.virtualMs, text: 'db <runs> twice' };
  const page = formatReplayPage({ ...outcome, violation }, replay);
  t.match(page, 'VIOLATED two-owners');
  t.match(page, 'db &lt;runs&gt; twice');
  t.match(page, `<td>${crashedAt / 1000} s</td>`);
  t.end();
});

void t.test('branches are found whether or not they have run', (t) => {
  const code = `function f(a) { if (a) return 1; g(a ? x : y); note('info', 'ring', a ?? z); }`;
  const { branches, events } = outlineCode(code);
  const words = (offsets: readonly number[]): unknown =>
    offsets.map((offset) => /\w+/.exec(code.slice(offset))?.[0]);
  t.same(words(branches), ['if', 'return', 'g', 'x', 'y', 'z']);
  t.same([...events.values()], ['ring']);
  const ranges = [
    { startOffset: 0, endOffset: code.length, count: 256 },
    { startOffset: code.indexOf(' g('), endOffset: code.length, count: 0 },
  ];
  t.same(words(unexecuted(branches, [{ functionName: 'f', isBlockCoverage: true, ranges }])), [
    'g',
    'x',
    'y',
    'z',
  ]);
  t.end();
});

void t.test('an invariant failure is not a branch', (t) => {
  const code = `function f(a) { if (a) throw new InvariantError(a ?? b); return a ? x : assertNever(a); }`;
  const words = outlineCode(code).branches.map((offset) => /\w+/.exec(code.slice(offset))?.[0]);
  t.same(words, ['if', 'return', 'x']);
  t.end();
});

void t.test('every path in the table of the measured code has files', (t) => {
  const paths = [...SAFETY_CODE, ...OTHER_CODE].flatMap((area) => area.paths);
  const isMissing = (path: string): boolean => !existsSync(new URL(path, REPOSITORY_URL));
  t.same([...paths, ...Object.keys(NOT_SIMULATED)].filter(isMissing), []);
  t.end();
});

void t.test('offsets in mutated code map to the original code', (t) => {
  const edits = [
    { file: '', find: 'bb', replace: 'XXXXX' },
    { file: '', find: 'dd', replace: '' },
  ];
  const offsets = ['a', 'X ', 'c', 'e'].map((text) => 'aa XXXXX cc  ee'.indexOf(text));
  t.same(
    offsets.map((offset) => offsetBeforeEdits('aa bb cc dd ee', edits, offset)),
    [0, 3, 6, 12],
  );
  t.end();
});
