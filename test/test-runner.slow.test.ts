/** The test runner must never report a broken file as passed, even when files share a process. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import t from 'tap';

const ROOT = join(import.meta.dirname, '../..');

type Result = {
  readonly file: { readonly compiled: string };
  readonly passed: number;
  readonly failed: number;
};
type Runner = {
  readonly runFiles: (
    files: readonly object[],
    environment: NodeJS.ProcessEnv,
    onResult: (result: Result) => void,
  ) => Promise<void>;
};

const PASS = "t.test('a', async (t) => t.pass());";
const FILES: readonly { why: string; code: string; isFailed: boolean }[] = [
  {
    why: 'a teardown on the root test',
    code: `t.teardown(() => {}); process.env.LEAK = '1'; ${PASS}`,
    isFailed: false,
  },
  {
    why: 'the environment is restored',
    code: "t.test('a', async (t) => t.notOk(process.env.LEAK));",
    isFailed: false,
  },
  {
    why: 'a failed assertion',
    code: "t.test('a', async (t) => t.equal(1, 2));",
    isFailed: true,
  },
  { why: 'no assertion', code: '', isFailed: true },
  {
    why: 'a rejected promise',
    code: "t.test('a', () => Promise.reject(new Error('x')));",
    isFailed: true,
  },
  {
    why: 'an exit with code 0 halfway',
    code: `${PASS} t.test('b', () => process.reallyExit(0));`,
    isFailed: true,
  },
  { why: 'an error while loading', code: "throw new Error('x');", isFailed: true },
  { why: 'a file after a crash', code: PASS, isFailed: false },
];

void t.test('each file gets its own result', async (t) => {
  const directory = join(t.testdir(), 'files');
  mkdirSync(directory);
  const files = FILES.map(({ code }, index) => {
    const path = join(directory, `${index}.mjs`);
    writeFileSync(path, `import t from 'tap';\n${code}\n`);
    return { compiled: relative(ROOT, path), suite: 'unit' };
  });
  const { runFiles } = (await import(join(ROOT, 'tools/test-runner/run-files.mjs'))) as Runner;
  const results: Result[] = [];
  await runFiles(files, process.env, (result) => results.push(result));
  t.same(
    results.map(({ file }) => file),
    files,
  );
  for (const [index, { why, isFailed }] of FILES.entries())
    t.equal(results[index]?.failed !== 0, isFailed, why);
  t.equal(results.at(-1)?.passed, 1, 'only assertions are counted');
});
