/** The release check and the search must never lose a failure. Shell commands stand in for their steps. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';

type Outcome = { step: { name: string; command: string }; isPassed?: boolean };
type Records = { describe(step: object): string; describeAge(steps: readonly object[]): string };
type Run = (steps: readonly object[], options: object) => Promise<Outcome[]>;

const load = (name: string): Promise<unknown> =>
  import(join(import.meta.dirname, `../../tools/test-runner/${name}.mjs`));
const { runSearch } = (await load('timed-search')) as { runSearch: Run };
const { runReleaseCheck } = (await load('release-check')) as { runReleaseCheck: Run };
const { StepRecords } = (await load('records')) as { StepRecords: new (path: string) => Records };
const { withSourceLocations } = (await load('source-locations')) as {
  withSourceLocations: (text: string) => string;
};

function setUp(t: Test) {
  const directory = t.testdir({ journal: '' });
  const journal = join(directory, 'journal');
  const printed: string[] = [];
  const options = {
    records: new StepRecords(directory),
    env: { ...process.env, J: journal },
    report: (text: string) => printed.push(text),
  };
  return {
    printed,
    records: options.records,
    search: (steps: readonly object[], limitMs = 300_000) =>
      runSearch(steps, { ...options, endsAt: performance.now() + limitMs }),
    release: (steps: readonly object[], commit: string) =>
      runReleaseCheck(steps, { ...options, commit, isResuming: true }),
    takeJournal: () => {
      const lines = readFileSync(journal, 'utf8').split('\n').slice(0, -1);
      writeFileSync(journal, '');
      return lines;
    },
  };
}

const step = (name: string, command = `echo ${name} >>"$J"`, more = {}) => ({
  ...{ name, command, needs: () => false, isolation: 'none', minutes: 0 },
  ...more,
});
const verdicts = (outcomes: readonly Outcome[]) => outcomes.map(({ isPassed }) => isPassed);

void t.test(
  'each turn has a new seed, and a failed seed is repeated until it passes',
  async (t) => {
    const { search, takeJournal, printed } = setUp(t);
    const third = step('third', 'echo SEED >>"$J"; [ $(wc -l <"$J") != 3 ]', { minutes: 1 });
    t.strictSame(verdicts(await search([third])), [true, true, false]);
    const seeds = takeJournal();
    t.equal(new Set(seeds).size, 3);
    t.match(printed.join('\n'), `replay: echo ${seeds[2] ?? ''} >>`);
    t.strictSame(
      verdicts(await search([third], 1000)),
      [false],
      'it stays failed if there is no time to repeat it',
    );
    await search([step('other', 'echo other >>"$J"; false'), third]);
    t.equal(takeJournal()[0], seeds[2], 'it comes first');
  },
);

void t.test('the step that has waited longest comes first, if it fits', async (t) => {
  const { search, takeJournal, printed } = setUp(t);
  // Each step passes once, and then fails, which ends its turns.
  const twice = (name: string) =>
    step(name, `echo ${name} >>"$J"; [ $(grep -c ${name} "$J") = 1 ]`);
  const absent = step('absent', undefined, { needs: () => 'needs root' });
  const long = step('long', undefined, { minutes: 90 });
  const outcomes = await search([twice('a'), long, absent, twice('b')]);
  t.strictSame(takeJournal(), ['a', 'b', 'a', 'b']);
  t.strictSame(verdicts(outcomes), [undefined, true, true, false, false]);
  t.match(printed.at(-1), /turn: 1\. .* --minutes 91/);
});

void t.test('a turn that the limit interrupts has no result, and keeps its seed', async (t) => {
  const { search, takeJournal, printed } = setUp(t);
  t.strictSame(await search([step('slow', 'exec sleep SEED')], 500), []);
  await search([step('slow', 'echo SEED >>"$J"; false')]);
  t.match(printed[0], `sleep ${takeJournal().join()} `);
});

void t.test('the release check omits only what has passed on the same commit', async (t) => {
  const { release, takeJournal } = setUp(t);
  const steps = [
    step('last', undefined, { phase: 'last' }),
    step('bad', 'echo bad >>"$J"; false'),
    step('first', undefined, { phase: 'first' }),
  ];
  const all = ['first', 'bad', 'last'];
  for (const [commit, expected] of [
    ['a', all],
    ['a', ['bad']],
    ['b', all],
    ['b-dirty', all],
    ['b-dirty', all],
  ] as const) {
    t.strictSame(verdicts(await release(steps, commit)), [true, false, true]);
    t.strictSame(takeJournal(), expected, commit);
  }
});

void t.test('a step remembers its last pass after a failure', async (t) => {
  const { release, records } = setUp(t);
  const [once, never] = [
    step('once', 'echo >>"$J"; [ $(wc -l <"$J") = 1 ]'),
    step('never', 'false'),
  ];
  await release([once, never], 'a');
  await release([once], 'b');
  t.match(records.describe(once), /^FAILED.*last passed on \d{4}-\d\d-\d\d at a\)$/);
  t.match(records.describe(never), /^FAILED.*never passed/);
  t.match(records.describeAge([once, never]), /^1 of 2 have never passed.* is from \d{4}-/);
  t.match(records.describeAge([once]), /^All 1 have passed since \d{4}-/);
});

void t.test('a stack trace names the source', (t) => {
  const compiled = readFileSync(import.meta.filename, 'utf8').split('\n');
  const source = readFileSync(join(import.meta.dirname, '../long-run-steps.test.ts'), 'utf8').split(
    '\n',
  );
  const lineIn = (lines: readonly string[]) =>
    lines.findIndex((line) => line.startsWith('function setUp')) + 1;
  t.equal(
    withSourceLocations(`at setUp (${import.meta.url}:${lineIn(compiled)}:1) other.js:1:1`),
    `at setUp (test/long-run-steps.test.ts:${lineIn(source)}:1) other.js:1:1`,
  );
  t.end();
});
