/** Tests that the mutations match the compiled code, and that the module hooks apply them. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import t from 'tap';
import { searchJointly } from '#src/mutants/joint-search.js';
import { applyEdits, loadMutations, mutatedSources } from '#src/mutants/mutation.js';

const AREAS = [
  'arbitrator',
  'controller',
  'delays',
  'executor',
  'fencer',
  'leases',
  'links',
  'migration',
  'planted',
  'postgres',
  'quorum',
  'recovery',
  'repairs',
  'resuming',
  'reverted-fixes',
  'review-1',
  'review-2',
  'review-3',
  'scheduler',
  'store',
  'tickets',
  'training-agents',
  'training-fencing',
  'training-recovery',
  'transition',
  'views',
  'volumes',
  'watchdog',
  'yielding',
];
const EDIT = { file: 'packages/quorum/dist/votes.js', find: 'aa', replace: '$&' };
const ENTRY = { name: 'example', change: 'A bug.', harm: 'Data is lost.', edits: [EDIT] };
const MUTATIONS = loadMutations();

/** Checks the syntax of a compiled module. `Script` does not accept import and export statements. */
function parseModule(source: string, filename: string): Script {
  return new Script(`'use strict';${source.replace(/^(import|export) [^;]*;$/gm, '')}`, {
    filename,
  });
}

function runWithMutation(name: string, program: string): SpawnSyncReturns<string> {
  const hooks = new URL('../dist/mutants/register.js', import.meta.url).href;
  return spawnSync(process.execPath, ['--import', hooks, program], {
    env: { HOLDFAST_MUTATION: name },
    encoding: 'utf8',
  });
}

void t.test('the names are unique, and every area has at least four mutations', (t) => {
  t.equal(new Set(MUTATIONS.map(({ name }) => name)).size, MUTATIONS.length);
  t.strictSame([...new Set(MUTATIONS.map(({ area }) => area))], AREAS);
  for (const area of AREAS) t.ok(MUTATIONS.filter((each) => each.area === area).length >= 4, area);
  t.end();
});

void t.test('every mutation applies to the compiled code, and the result parses', (t) => {
  const safeguards = loadMutations(fileURLToPath(new URL('../safeguards', import.meta.url)));
  for (const mutation of [...MUTATIONS, ...safeguards])
    t.doesNotThrow(() => {
      for (const [path, source] of mutatedSources(mutation)) parseModule(source, path);
    }, mutation.name);
  t.end();
});

void t.test('an edit replaces text literally, and only if the text occurs once', (t) => {
  t.equal(applyEdits('1 aa 2', [EDIT]), '1 $& 2');
  t.throws(() => applyEdits('a', [EDIT]), /votes\.js: the text "aa" does not occur/);
  t.throws(() => applyEdits('aaa', [EDIT]), /the text "aa" occurs more than once/);
  t.end();
});

void t.test('an invalid file is reported with the entry and the problem', (t) => {
  const directory = t.testdir();
  const cases: readonly (readonly [unknown, RegExp])[] = [
    [ENTRY, /a\.json: expected an array/],
    [[ENTRY, ENTRY], /a\.json: entry 2: the name example is already used in a\.json/],
    [[{ ...ENTRY, harm: undefined }], /entry 1: the entry must have required property 'harm'/],
    [[{ ...ENTRY, note: '' }], /entry 1: the entry has the unknown property "note"/],
    [[{ ...ENTRY, edits: [{ ...EDIT, file: '../a.js' }] }], /entry 1: edits\/0\/file must match/],
  ];
  for (const [content, message] of cases) {
    writeFileSync(join(directory, 'a.json'), JSON.stringify(content));
    t.throws(() => loadMutations(directory), message);
  }
  writeFileSync(join(directory, 'a.json'), '[');
  t.throws(() => loadMutations(directory), /a\.json: .*JSON/);
  t.end();
});

void t.test('the hooks apply a mutation in the main thread and in a worker thread', (t) => {
  const votes = new URL('../../../packages/quorum/dist/votes.js', import.meta.url).href;
  const directory = t.testdir({
    'program.mjs': `
      import { isMainThread, Worker } from 'node:worker_threads';
      import { votesNeeded } from ${JSON.stringify(votes)};
      console.log(votesNeeded({ twoNode: false }, 4, 2));
      if (isMainThread) new Worker(new URL(import.meta.url));`,
  });
  const program = join(directory, 'program.mjs');
  t.equal(runWithMutation('quorum-half-is-enough', program).stdout, '2\n2\n');
  const unknown = runWithMutation('unknown', program);
  t.equal(unknown.status, 78);
  t.equal(unknown.stdout, '');
  t.match(unknown.stderr, /there is no mutation named "unknown"/);
  t.end();
});

void t.test('a joint search counts only the seeds that fail with one mutation alone', (t) => {
  const failures: Readonly<Record<number, (names: readonly string[]) => boolean>> = {
    1: () => true,
    2: (names) => names.includes('plain') && names.includes('harmless'),
    3: (names) => names.includes('plain'),
    4: (names) => names.includes('hidden') && !names.includes('harmless'),
    9: (names) => names.includes('recorded'),
  };
  const results: Record<string, number | null> = {};
  searchJointly(
    ['plain', 'harmless', 'hidden', 'recorded'].map((name) => ({ ...ENTRY, name, area: '' })),
    {
      run: (seed, group) =>
        failures[seed]?.(group.map(({ name }) => name)) === true ? 'order' : undefined,
      areCompatible: () => true,
      seedsFor: () => [1, 2, 3, 4],
      recorded: new Map([
        ['recorded', 9],
        ['plain', 8],
      ]),
      onResult: ({ name }, found) => {
        results[name] = found?.seed ?? null;
      },
    },
  );
  t.same(results, { plain: 3, harmless: null, hidden: 4, recorded: 9 });
  t.end();
});
