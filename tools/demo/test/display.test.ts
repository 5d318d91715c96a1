import t from 'tap';
import { drawFrame } from '#src/display/frame.js';
import { formatTimelinePage } from '#src/display/page.js';
import { drawPicture } from '#src/display/picture.js';
import { type Line, renderLine } from '#src/display/style.js';
import { drawSummary } from '#src/display/summary.js';
import type { NodeSnapshot, Snapshot } from '#src/observer.js';
import { planRounds } from '#src/power-cuts/rounds.js';
import { DEMO_STEPS, FINAL_STEP } from '#src/story.js';
import { startTimeline } from '#src/timeline.js';

const STEPS = [...DEMO_STEPS, FINAL_STEP];

const off: NodeSnapshot = {
  state: 'off',
  volume: undefined,
  isMounted: false,
  hasAddress: false,
  hasTill: false,
  sales: 480,
};
const selling: NodeSnapshot = {
  state: 'on',
  volume: { role: 'Primary', disk: 'UpToDate', connection: 'WFConnection', isSuspended: false },
  isMounted: true,
  hasAddress: true,
  hasTill: true,
  sales: 512,
};
const snapshot: Snapshot = {
  atMs: 65_000,
  nodes: { haone: selling, hatwo: off },
  cutLinks: ['replication'],
  receipts: 512,
  isServed: true,
};

const plain = (lines: readonly Line[], width: number): string[] =>
  lines.map((line) => renderLine(line, width, false).trimEnd());

void t.test('the picture shows the power, the links, the roles and the receipts', (t) => {
  t.strictSame(plain(drawPicture(snapshot), 79), [
    '                      customer: 512 receipts  buying',
    '               ┌──────────────────────┘',
    '┌─ haone ────────────────────┐                 ┌─ hatwo ────────────────────┐',
    '│ power       on             │   cluster link  │ power       OFF            │',
    '│ till        running        │·················│ till        -              │',
    '│ address     assigned       │                 │ address     -              │',
    '│ filesystem  mounted        │                 │ filesystem  -              │',
    '│ volume      Primary        │   replication   │ volume      -              │',
    '│ disk        UpToDate       │══════ CUT ══════│ disk        -              │',
    '│ sales       512 on disk    │                 │ sales       480 on disk    │',
    '└────────────────────────────┘                 └────────────────────────────┘',
  ]);
  t.end();
});

void t.test('every step fits a terminal of 80 by 24, with its whole description', (t) => {
  const timeline = startTimeline();
  for (const { name, description } of STEPS) {
    timeline.step(name, description);
    for (let count = 0; count < 30; count += 1) timeline.say('crm', `${'long\t'.repeat(40)}\n`);
    timeline.verdict(name !== '2 configure', 'the latest check');
    const state = { snapshot, events: timeline.events, steps: STEPS.length, elapsedMs: 0 };
    const lines = plain(drawFrame(state, 24), 79);
    t.equal(lines.length, 24, name);
    t.ok(lines.every((line) => line.length <= 79 && !/[\t\n]/.test(line)));
    t.match(lines.map((line) => line.trim()).join(' '), description);
    t.match(lines.at(-1), 'the latest check');
    if (name === '4 pulled plug') t.match(lines[14], /^ Step 4 of 13: pulled plug +✔ ✘ ✔ ● · /);
  }
  t.end();
});

void t.test('the closing table has one line for each step, and shows a failed check', (t) => {
  const rows = STEPS.flatMap(({ name }) => [
    { name, promise: 'first', measured: 'fine', held: true },
    { name, promise: 'second', measured: 'very '.repeat(40), held: name !== '3 graceful' },
  ]);
  const summaries = new Map(STEPS.map(({ name }) => [name, 'summary']));
  const lines = plain(drawSummary(rows, summaries, 79), 79);
  t.equal(lines.length, STEPS.length + 2);
  t.equal(lines[0], ' ✔ cold start      summary');
  t.match(lines[2], /^ ✘ graceful +second: very/);
  t.match(lines[4], /^ {19}very.*…$/);
  t.equal(lines.at(-1), ' ✔ all steps       summary');
  t.end();
});

void t.test('the page draws the periods of each node, and escapes the messages', (t) => {
  const timeline = startTimeline();
  timeline.step('4 pulled plug', 'A step.');
  timeline.say('crm', '<script>');
  timeline.verdict(false, 'a failed check');
  const before = { ...snapshot, atMs: 1000, nodes: { haone: off, hatwo: selling } };
  const page = formatTimelinePage(timeline.events, [before, { ...snapshot, atMs: 3000 }, snapshot]);
  t.match(page, 'hatwo: runs the till for 2.0 s');
  t.match(page, 'hatwo: off or cut for 62.0 s');
  t.match(page, '0 of 1 checks passed');
  t.notMatch(page, '<script>');
  t.notMatch(formatTimelinePage([], []), 'NaN', 'a run that failed at once has a page too');
  t.end();
});

void t.test('the power cut test plans exactly the requested number of cuts', (t) => {
  for (const cuts of [1, 2, 3, 4, 99, 100]) {
    t.equal(
      planRounds(cuts).reduce((sum, round) => sum + round.cuts, 0),
      cuts,
    );
  }
  t.equal(new Set(planRounds(6).map(({ name }) => name)).size, 5, 'six cuts include every kind');
  t.end();
});
