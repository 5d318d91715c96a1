// Checks the declared dependencies of each package against its actual imports. This covers packages/layers.json, the
// dependencies in package.json, and the references in tsconfig.json.
//
// `--write` corrects the files; without it, differences are listed and the check fails. An allowed import that is not
// used also counts as a difference. Without `--write`, the import rules in layers.cjs are checked as well.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { format } from 'prettier';
import { readJson, ROOT, workspaceDirectories } from './workspaces.mjs';

const LAYERS = 'packages/layers.json';
const isWriting = process.argv.includes('--write');
const differences = [];

const read = (path) => readFileSync(join(ROOT, path), 'utf8');

/** Maps each package name to its directory. */
const directories = new Map(
  workspaceDirectories().map((directory) => [
    readJson(`${directory}/package.json`).name,
    directory,
  ]),
);

/**
 * Returns the workspace imports of the sources under `directory`, such as `@holdfast/cib` or
 * `@holdfast/lab/test/bench.js`.
 */
function importsBelow(directory) {
  const found = new Set();
  for (const name of readdirSync(join(ROOT, directory), { recursive: true })) {
    const isHarness = directory === 'test' && name.startsWith('harness/');
    if (!name.endsWith('.ts') || name.endsWith('.d.ts') || isHarness) continue;
    const text = read(join(directory, name));
    for (const [, specifier] of text.matchAll(
      /(?:\bfrom|\bimport|\bimport\(|resolve\()\s*'(@holdfast\/[^']+)'/g,
    ))
      found.add(specifier);
  }
  return [...found].sort();
}

function directoryOf(specifier) {
  const directory = directories.get(specifier.split('/').slice(0, 2).join('/'));
  if (directory === undefined) throw new Error(`${specifier} is not a workspace package`);
  return directory;
}

const unique = (list) => [...new Set(list)].sort();

/** Returns the TypeScript projects that must be built before `project`. */
function references(project, specifiers) {
  const needed = specifiers.map((specifier) => {
    const isTest = specifier.split('/')[2] === 'test';
    return isTest ? `${directoryOf(specifier)}/test` : directoryOf(specifier);
  });
  return unique(needed)
    .filter((each) => each !== project)
    .map((each) => ({ path: relative(project, each) || '.' }));
}

async function compare(path, content) {
  const text = JSON.stringify(content, null, 2).replace(/\{\s+("path": "[^"]*")\s+\}/g, '{ $1 }');
  const wanted = await format(text, { parser: 'json', printWidth: 100 });
  if (existsSync(join(ROOT, path)) && read(path) === wanted) return;
  if (isWriting) writeFileSync(join(ROOT, path), wanted);
  differences.push(path);
}

const layers = readJson(LAYERS);
const order = Object.keys(layers);
const projects = [];
for (const directory of [...directories.values()].sort()) {
  const [parent, name] = directory.split('/');
  const imports = importsBelow(`${directory}/src`);
  const others = imports.filter((specifier) => directoryOf(specifier) !== directory);

  const manifest = readJson(`${directory}/package.json`);
  const external = Object.entries(manifest.dependencies ?? {}).filter(
    ([each]) => !each.startsWith('@holdfast/'),
  );
  const own = unique(others.map((each) => each.split('/').slice(0, 2).join('/')));
  const dependencies = Object.fromEntries([
    ...own.map((each) => [each, manifest.version]),
    ...external,
  ]);
  if (Object.keys(dependencies).length > 0 || manifest.dependencies) {
    await compare(`${directory}/package.json`, { ...manifest, dependencies });
  }
  await compare(`${directory}/tsconfig.json`, {
    ...readJson(`${directory}/tsconfig.json`),
    references: references(directory, others),
  });
  projects.push(directory);

  if (parent === 'packages') {
    const entry = layers[name];
    if (entry === undefined)
      throw new Error(`${LAYERS} has no entry for the package ${name}. Add one with its layer.`);
    entry.imports = unique(others.map((each) => each.split('/')[1]));
    const upward = entry.imports.find((each) => order.indexOf(each) > order.indexOf(name));
    if (upward !== undefined)
      throw new Error(`${name} imports ${upward}, which is listed after it in ${LAYERS}`);
  }
  if (existsSync(join(ROOT, directory, 'test/tsconfig.json'))) {
    const test = `${directory}/test`;
    const config = readJson(`${test}/tsconfig.json`);
    const needed = references(test, importsBelow(test));
    const source = { path: '..' };
    await compare(`${test}/tsconfig.json`, {
      ...config,
      references: [source, ...needed.filter(({ path }) => path !== '..')],
    });
    projects.push(test);
  }
}
await compare('test/tsconfig.json', {
  ...readJson('test/tsconfig.json'),
  references: references('test', importsBelow('test')),
});
projects.push('packages/web/browser', 'test');
await compare('tsconfig.json', {
  extends: './tsconfig.base.json',
  files: [],
  references: projects.map((path) => ({ path })),
});
await compare(LAYERS, layers);

if (differences.length > 0) {
  const verb = isWriting
    ? 'Updated'
    : 'These files do not match the imports. To update them, run `npm run layers -- --write`';
  process.stdout.write(`${verb}:\n${differences.map((each) => `  ${each}\n`).join('')}`);
  if (!isWriting) process.exitCode = 1;
}

if (!isWriting) {
  const rules = ['depcruise', '--config', 'layers.cjs', ...workspaceDirectories()];
  if (spawnSync('npx', rules, { cwd: ROOT, stdio: 'inherit' }).status !== 0) process.exitCode = 1;
}
