// Compiles TypeScript to JavaScript with esbuild, one output file for each source file, without
// type checking. `npm run types` checks the types.
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { writeValidators } from './validators.mjs';
import { writeWebAssets } from './web-assets.mjs';
import { ROOT, workspaceDirectories } from './workspaces.mjs';

/** Matches a relative import of a TypeScript file, in the form in which esbuild prints it. */
const RELATIVE_IMPORT = /(\bfrom |\bimport |\bimport\()"(\.[^"]*)\.ts"/g;

/** Returns the source and output directories of the workspaces, and optionally those of the tests. */
function projects(withTests) {
  const packages = workspaceDirectories().map((directory) => join(ROOT, directory));
  const sources = packages.map((path) => ({ from: join(path, 'src'), to: join(path, 'dist') }));
  const tests = [
    ...packages.map((path) => ({ from: join(path, 'test'), to: join(path, 'dist-test') })),
    { from: join(ROOT, 'test'), to: join(ROOT, 'test/dist-test'), except: 'harness/' },
  ];
  return [...sources, ...(withTests ? tests : [])].filter(({ from }) => existsSync(from));
}

/** Returns the relative paths of the files with the given extension, without the extension. */
function namesBelow(directory, extension) {
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { recursive: true })
    .filter((name) => name.endsWith(extension) && !name.endsWith('.d.ts'))
    .map((name) => name.slice(0, -extension.length));
}

/** Removes compiled files whose source is gone, and returns the sources that must be compiled. */
function outdatedSources({ from, to, except }) {
  const names = new Set(
    namesBelow(from, '.ts').filter((name) => !except || !name.startsWith(except)),
  );
  for (const name of namesBelow(to, '.js').filter((each) => !names.has(each))) {
    rmSync(join(to, `${name}.js`));
    rmSync(join(to, `${name}.js.map`), { force: true });
  }
  return [...names]
    .map((name) => ({ in: join(from, `${name}.ts`), out: join(to, name) }))
    .filter((file) => {
      const compiled = statSync(`${file.out}.js`, { throwIfNoEntry: false });
      return compiled === undefined || compiled.mtimeMs <= statSync(file.in).mtimeMs;
    });
}

/** Compiles the sources that have changed. `report` receives a line of progress. */
export async function compile({ withTests, report = () => {} }) {
  const entryPoints = projects(withTests).flatMap(outdatedSources);
  if (entryPoints.length > 0) {
    report(`compiling ${entryPoints.length} ${entryPoints.length === 1 ? 'file' : 'files'}`);
    const { outputFiles } = await build({
      absWorkingDir: ROOT,
      entryPoints,
      outdir: ROOT,
      write: false,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      charset: 'utf8',
      sourcemap: true,
      sourcesContent: false,
      tsconfig: 'tsconfig.base.json',
      logLevel: 'silent',
    });
    for (const { path, text } of outputFiles) {
      mkdirSync(dirname(path), { recursive: true });
      // Both extensions have the same length, so the source maps remain valid.
      writeFileSync(path, path.endsWith('.js') ? text.replace(RELATIVE_IMPORT, '$1"$2.js"') : text);
    }
  }
  await Promise.all([writeValidators(), writeWebAssets()]);
}
