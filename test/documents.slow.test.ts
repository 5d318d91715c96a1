/** Tests the documentation: links must resolve, and the commands given to new users must work. */
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { deadLinks } from './markdown-links.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

const documents = [
  ...readdirSync(ROOT).filter((name) => name.endsWith('.md')),
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join('docs', name)),
  ...readdirSync(join(ROOT, 'packages'))
    .map((name) => (name === 'README.md' ? 'packages/README.md' : `packages/${name}/README.md`))
    .filter((name) => existsSync(join(ROOT, name))),
];

const packages = readdirSync(join(ROOT, 'packages'), { withFileTypes: true })
  .filter(({ name }) => existsSync(join(ROOT, 'packages', name, 'package.json')))
  .map(({ name }) => name);

void t.test('every link resolves', (t) => {
  for (const document of documents) {
    const text = readFileSync(join(ROOT, document), 'utf8');
    t.same(deadLinks(text, join(ROOT, dirname(document))), [], document);
  }
  t.end();
});

void t.test('the index lists every page of the manual', (t) => {
  const index = readFileSync(join(ROOT, 'docs/README.md'), 'utf8');
  const pages = documents.filter((name) => /^docs\/(\w+\/)?[a-z-]+\.md$/.test(name));
  t.ok(pages.length > 40);
  t.same(
    pages.filter((name) => !index.includes(`(${name.slice('docs/'.length)})`)),
    [],
  );
  t.end();
});

const COVERAGE_REMARK =
  /\b(tested (only|against|with|on|in)|(not|never|less|was|were|been) tested|ha(s|ve) not (been )?run on|test coverage|what is tested)\b/i;

/** Returns the lines that say what has been tested, without a link to the support table. */
function coverageRemarks(text: string): readonly string[] {
  return text
    .split('\n')
    .filter((line) => COVERAGE_REMARK.test(line) && !line.includes('support.md'));
}

void t.test('only the support table says what has been tested', (t) => {
  const pages = documents.filter((name) =>
    /^docs\/((guide|operate|start)\/|[a-z]+\.md)/.test(name),
  );
  for (const page of pages)
    t.same(coverageRemarks(readFileSync(join(ROOT, page), 'utf8')), [], page);
  const remarks = ['## What was tested', 'It is tested with mocks.', 'It has not run on DRBD 9.'];
  t.same(coverageRemarks([...remarks, 'KVM is [not tested](support.md).'].join('\n')), remarks);
  t.end();
});

void t.test('each row of the support table has one of the three results', (t) => {
  const table = readFileSync(join(ROOT, 'docs/reference/support.md'), 'utf8');
  const results = [...table.matchAll(/^\|[^|]+\| +([^-|][^|]*?) +\|/gm)].map(([, cell]) => cell);
  t.same(new Set(results), new Set(['tested', 'real', 'simulated', 'no']));
  t.end();
});

void t.test('the generated reference pages are up to date', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-reference-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const generator = join(ROOT, 'tools/build/reference.mjs');
  const done = spawnSync(process.execPath, [generator, '--manual', directory], {
    encoding: 'utf8',
  });
  t.equal(done.status, 0, done.stderr);
  const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
  const outdated = readdirSync(directory).filter(
    (name) => read(directory, name) !== read(ROOT, 'docs/reference', name),
  );
  t.same(outdated, [], 'if this fails, run: npm run reference -- --manual docs/reference');
  t.end();
});

void t.test('a broken link is detected', (t) => {
  const text =
    '# One, two\n[a](#one-two) [b](#three) [c](quorum.md) [d](nothing.md) [e](quorum.md#no)\n';
  t.same(deadLinks(text, join(ROOT, 'docs/operate')), ['#three', 'nothing.md', 'quorum.md#no']);
  t.end();
});

/**
 * Returns the files, directories (`read/`) and patterns (`verify-*`) that a package's README table lists but its
 * `src` does not contain.
 */
function missingFiles(text: string, files: readonly string[]): readonly string[] {
  const cells = [...text.matchAll(/^\| (`[^|]*)\|/gm)].map(([, cell = '']) => cell);
  const names = cells
    .flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)])
    .map(([, name = '']) => name);
  return names.filter((name) => {
    const pattern = name.endsWith('/') ? `${name}*` : name;
    const wanted = new RegExp(`^${pattern.replaceAll('*', '.*')}\\.ts$`);
    return !files.some((file) => wanted.test(file));
  });
}

/** Returns the functions that a package's README mentions (`readCib`, `schedule(…)`) but `sources` does not contain. */
function missingFunctions(text: string, sources: string): readonly string[] {
  const prose = text.replace(/^```.*?^```/gms, '');
  const called = [...prose.matchAll(/`(\w+)\([^`]*\)`/g), ...prose.matchAll(/`([a-z]+[A-Z]\w*)`/g)];
  return called
    .map(([, name = '']) => name)
    .filter((name) => !new RegExp(`\\b${name}\\b`).test(sources));
}

void t.test('every package has a README, and the files and functions it mentions exist', (t) => {
  for (const name of packages) {
    const folder = join(ROOT, 'packages', name, 'src');
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    const sources = files
      .filter((name) => name.endsWith('.ts'))
      .map((name) => readFileSync(join(folder, name), 'utf8'))
      .join('\n');
    const text = readFileSync(join(ROOT, 'packages', name, 'README.md'), 'utf8');
    t.same(missingFiles(text, files), [], name);
    t.same(missingFunctions(text, sources), [], name);
  }
  t.same(missingFunctions('`a(b)` `c(d)` `goneAway` `word`', 'function a() {}'), ['c', 'goneAway']);
  const table = '| `gather`, `gone` | x |\n| `read/`, `no/` | y |\n| `ver-*`, `not-*` | z |';
  const found = missingFiles(table, ['gather.ts', 'read/all.ts', 'ver-a.ts']);
  t.same(found, ['gone', 'no/', 'not-*']);
  t.end();
});

function type(program: string, ...words: readonly string[]): { code: number | null; out: string } {
  const done = spawnSync(join(ROOT, 'bin', program), words, { cwd: ROOT, encoding: 'utf8' });
  return { code: done.status, out: `${done.stdout}${done.stderr}` };
}

void t.test('the programs for getting started exist and accept the example configuration', (t) => {
  t.match(type('holdfastd', '--version').out, /^holdfastd \d/);
  t.match(type('holdfast', 'lab').out, /^usage: holdfast lab FILE/);
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-pair-'));
  const conf = join(folder, 'etc/holdfast/corosync.conf');
  mkdirSync(dirname(conf), { recursive: true });
  copyFileSync(join(ROOT, 'examples/pair/corosync.conf'), conf);
  const key = type('holdfast', 'keygen', '--root', folder);
  t.equal(key.code, 0, key.out);
  const verified = type('crm', '--root', folder, 'corosync', 'verify');
  rmSync(folder, { recursive: true });
  t.equal(verified.code, 0, verified.out);
  t.end();
});
