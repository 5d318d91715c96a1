/** Tests that `npm test` installs everything that the unit suite loads, and none of the other tools. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '@holdfast/base/test/needs.js';
import t from 'tap';

type LockFile = { packages: Record<string, { version?: string; integrity?: string; dev?: true }> };

const IMPORT = /(?:^import |^(?:import|export|\}).* from |\bawait import\()["']([^"']+)["']/gm;

const load = (path: string): Promise<unknown> => import(join(ROOT, 'tools', path));
const { testLockFile } = (await load('build/test-packages.mjs')) as {
  testLockFile: () => LockFile;
};
const { findTestFiles } = (await load('test-runner/files.mjs')) as {
  findTestFiles: () => { compiled: string; suite: string }[];
};
const locked = (JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')) as LockFile)
  .packages;
const selected = testLockFile().packages;
const paths = Object.keys(selected).filter((path) => path !== '');

/** Returns the names of the npm packages that the files import, also through other files of the checkout. */
function packagesImportedBy(entryPoints: readonly string[]): ReadonlySet<string> {
  const [files, names] = [new Set(entryPoints), new Set<string>()];
  for (const file of files)
    for (const [, specifier = ''] of readFileSync(file, 'utf8').matchAll(IMPORT)) {
      if (/^([.#]|@holdfast\/)/.test(specifier)) files.add(createRequire(file).resolve(specifier));
      else if (!isBuiltin(specifier)) names.add(specifier.replace(/^((@[^/]+\/)?[^/]+).*/, '$1'));
    }
  return names;
}

void t.test('the unit suite imports only packages that npm test installs', (t) => {
  const files = [
    ...findTestFiles().flatMap(({ suite, compiled }) => (suite === 'unit' ? compiled : [])),
    ...['main', 'worker', 'strict-match'].map((name) => `tools/test-runner/${name}.mjs`),
  ];
  const imported = packagesImportedBy(files.map((path) => join(ROOT, path)));
  t.ok(imported.has('tap') && imported.has('fast-check') && imported.has('saxes'));
  const isInstalled = (name: string): boolean =>
    `node_modules/${name}` in selected ||
    Object.entries(locked).some(([path, { dev }]) => path.endsWith(`node_modules/${name}`) && !dev);
  t.same(
    [...imported].filter((name) => !isInstalled(name)),
    [],
    'add them in tools/build/test-packages.mjs',
  );
  t.end();
});

void t.test('npm test installs locked versions, and no other tools', (t) => {
  const tools = /lint|oxfmt|native|playwright|axe-core|cruiser|\/c8$|@tapjs\/run/;
  t.same(
    paths.filter(
      (path) => tools.test(path) || selected[path]?.integrity !== locked[path]?.integrity,
    ),
    [],
  );
  t.ok(paths.length < 100, `${paths.length} packages`);
  t.match(
    readFileSync(join(ROOT, 'package.json'), 'utf8'),
    '"test": "node tools/build/setup.mjs --tests &&',
  );
  t.end();
});

void t.test('tap reports a failed assertion with only those packages', (t) => {
  // Outside the checkout, whose other packages Node.js would find.
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-test-packages-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  for (const path of paths.filter((each) => !each.includes('/node_modules/'))) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    symlinkSync(join(ROOT, path), join(directory, path));
  }
  writeFileSync(join(directory, 'one.mjs'), "import t from 'tap'; t.same({ a: 1 }, { a: 2 });");
  const { stdout, stderr } = spawnSync(process.execPath, ['--preserve-symlinks', 'one.mjs'], {
    cwd: directory,
    env: {},
    encoding: 'utf8',
  });
  t.match(stdout + stderr, /^not ok 1 [^]*\+ +"a": 1/m);
  t.end();
});
