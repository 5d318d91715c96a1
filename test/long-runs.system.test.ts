/** A test that is in no step, or a step that is in no shard, would never run. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';

const NIGHTLY = join(import.meta.dirname, '../../tools/test-runner/nightly.mjs');

const load = (path: string): Promise<unknown> => import(join(NIGHTLY, '..', path));
const list = (...args: readonly string[]) =>
  spawnSync(process.execPath, [NIGHTLY, '--list', ...args], { encoding: 'utf8' });
const stepsOf = (...args: readonly string[]) =>
  list(...args)
    .stdout.trimEnd()
    .split('\n');

void t.test('each step is in exactly one shard', (t) => {
  const shards = [1, 2, 3].map((shard) => stepsOf('--shard', `${shard}/3`));
  t.ok(shards.every((steps) => steps.length > 1));
  t.same(shards.flat().sort(), stepsOf().sort());
  t.end();
});

void t.test('an invalid shard is refused', (t) => {
  for (const shard of ['0/3', '4/3', '2', '1/0', 'a/b'])
    t.match(list('--shard', shard), { status: 2, stderr: `found "${shard}"` }, shard);
  t.end();
});

void t.test('an invalid time limit is refused', (t) => {
  for (const minutes of ['0', 'ten', '', '1e9']) {
    const { status, stderr } = list('--minutes', minutes);
    t.equal(status, 2);
    t.match(stderr, `found "${minutes}"`);
  }
  t.end();
});

void t.test(
  'every test belongs to the gate, the release check, the extended tests or the search',
  async (t) => {
    const { findTestFiles } = (await load('files.mjs')) as {
      findTestFiles: () => { source: string; suite: string }[];
    };
    const { PROGRAM_GROUPS } = (await load('../programs.mjs')) as {
      PROGRAM_GROUPS: Record<'accept' | 'fuzz', { programs: object }>;
    };
    const { scripts } = JSON.parse(
      readFileSync(join(NIGHTLY, '../../../package.json'), 'utf8'),
    ) as {
      scripts: object;
    };
    const names = [
      ...findTestFiles().flatMap(({ source, suite }) =>
        ['unit', 'slow', 'system'].includes(suite) ? [] : source,
      ),
      ...(['accept', 'fuzz'] as const).flatMap((group) =>
        Object.keys(PROGRAM_GROUPS[group].programs).map((name) => `${group} -- ${name}`),
      ),
      ...Object.keys(scripts).filter((name) => /^(sim|example|compare|test:mutation)\b/.test(name)),
    ];
    const steps = stepsOf('--all');
    t.same(
      names.filter((name) => !steps.some((line) => `${line} `.includes(` ${name} `))),
      // The first two are recorders. A test file in test/acceptance runs each of the others.
      [
        'accept -- drbd',
        'accept -- drbd-handlers',
        'accept -- fencing',
        'accept -- runtime',
        'example:kine',
        'example:own-agent',
      ],
    );
  },
);

void t.test('the search has only steps with seeds', async (t) => {
  const { SEARCH_STEPS } = (await load('catalog.mjs')) as { SEARCH_STEPS: { command: string }[] };
  t.same(
    SEARCH_STEPS.filter(({ command }) => !command.includes('SEED')),
    [],
  );
});

void t.test('an extended test is named with the option that runs it', (t) => {
  t.match(list('soak'), { status: 2, stderr: 'npm run test:release -- --all soak' });
  t.match(stepsOf('--all', 'soak'), [/accept -- soak/]);
  t.end();
});
