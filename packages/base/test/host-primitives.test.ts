/** Tests shell quoting, /proc/PID/stat and file replacement, and that the product implements each of them once. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t, { type Test } from 'tap';
import { parseProcessStat, shellLine } from '#src/index.js';
import { readProcessStat } from '#src/processes.js';
import { replaceFile, replaceFileSync } from '#src/replace-file.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

void t.test('the shell receives each quoted word unchanged', (t) => {
  const words = ['', 'a b', "it's", '"', '$HOME', '`id`', '*', '~', '#', 'a\n', '\\', '=a', 'ä;'];
  const output = execFileSync('sh', ['-c', shellLine('printf', '%s\\0', ...words)]);
  t.strictSame(output.toString().split('\0'), [...words, '']);
  t.equal(shellLine('ls', '--color=no', '/srv'), 'ls --color=no /srv');
  t.end();
});

void t.test('a process has exited only when its last thread has', (t) => {
  const zombie = (threads: number): string =>
    `7 (a) R (\nb) Z 1 2 3 0 -1 0 0 0 0 0 10 20 1 2 20 0 ${threads} 0 99 0`;
  const rest = { name: 'a) R (\nb', parent: 1, group: 2, session: 3, startTime: '99' };
  t.has(parseProcessStat(zombie(1)), { ...rest, hasExited: true, cpuTicks: 30 });
  t.has(parseProcessStat(zombie(2)), { hasExited: false, childrenCpuTicks: 3 });
  t.equal(parseProcessStat(''), undefined);
  t.equal(readProcessStat(2 ** 30), undefined);
  t.equal(readProcessStat('self')?.hasExited, false);
  t.end();
});

function directoryFor(t: Test): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'holdfast-replace-'));
  t.teardown(() => {
    fs.rmSync(directory, { recursive: true });
  });
  return directory;
}

const REPLACERS: readonly ((...args: Parameters<typeof replaceFile>) => unknown)[] = [
  replaceFile,
  replaceFileSync,
];

for (const replace of REPLACERS)
  void t.test(`${replace.name} follows no link and leaves no temporary file`, async (t) => {
    const directory = directoryFor(t);
    const [path, other] = [join(directory, 'file'), join(directory, 'other')];
    fs.writeFileSync(other, 'other');
    for (const link of [path, `${path}.new`]) fs.symlinkSync(other, link);
    await replace(path, 'first', { mode: 0o666 });
    t.equal(fs.lstatSync(path).mode & 0o777, 0o666, 'the umask does not apply');
    const again = async (): Promise<void> => {
      await replace(path, 'second', { mode: 0o600, mustBeNew: true });
    };
    await t.rejects(again, { code: 'EEXIST' });
    t.equal(fs.readFileSync(path, 'utf8'), 'first');
    t.equal(fs.readFileSync(other, 'utf8'), 'other');
    t.same(fs.readdirSync(directory), ['file', 'other']);
  });

void t.test('the file is flushed before the rename, and the directory after it', (t) => {
  const path = join(directoryFor(t), 'file');
  const flushes: string[] = [];
  t.capture(fs, 'fsyncSync', (file: number) => {
    if (flushes.length === 2) throw new Error('no space');
    const kind = fs.fstatSync(file).isFile() ? 'file' : 'directory';
    flushes.push(`${kind}: ${fs.readFileSync(path, 'utf8')}`);
  });
  replaceFileSync(path, 'old', { mode: 0o600, isVolatile: true });
  replaceFileSync(path, 'new', { mode: 0o600 });
  t.same(flushes, ['file: old', 'directory: new']);
  t.throws(
    () => {
      replaceFileSync(path, 'lost', { mode: 0o600 });
    },
    { message: `no space '${path}'`, path },
  );
  t.equal(fs.readFileSync(path, 'utf8'), 'new');
  t.end();
});

void t.test('the product has no other implementation', (t) => {
  const sources = ['packages', 'agents']
    .flatMap((parent) => fs.readdirSync(ROOT + parent).map((name) => `${parent}/${name}/src`))
    .filter((path) => fs.existsSync(ROOT + path))
    .flatMap((path) =>
      fs
        .readdirSync(ROOT + path, { recursive: true, encoding: 'utf8' })
        .map((name) => join(path, name)),
    )
    .filter((path) => path.endsWith('.ts') && !path.startsWith('packages/base/'))
    .sort()
    .map((path) => ({ path, text: fs.readFileSync(ROOT + path, 'utf8') }));
  const matching = (...patterns: readonly RegExp[]): readonly string[] =>
    sources.filter(({ text }) => patterns.every((each) => each.test(text))).map(({ path }) => path);
  t.same(matching(/'\\+''|'"'"'/), [], 'use quoteShellWord');
  t.same(matching(/(\}|self)\/stat[`']/, /^(?!.*parseProcessStat)/s), [], 'use readProcessStat');
  t.same(matching(/lastIndexOf\('\) ?'\)/), [], 'use parseProcessStat');
  t.same(
    matching(/\brename(Sync)?\(/, /\bwriteFile(Sync)?\(|\bf(data)?sync(Sync)?\(|\.(data)?sync\(/),
    // The SDK writes through the `Host` interface, which agents' tests implement.
    // A snapshot of etcd is streamed, because it may not fit into memory.
    ['agents/kubernetes/src/etcd/snapshots.ts', 'packages/agent/src/host.ts'],
    'use replaceFile',
  );
  t.end();
});
