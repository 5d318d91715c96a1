// Checks the declared dependencies of each package against its actual imports. This covers packages/layers.json and
// the dependencies in package.json.
//
// `--write` corrects the files; without it, differences are listed and the check fails. An allowed import that is not
// used also counts as a difference. Without `--write`, the import rules in layers.cjs are checked as well.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'oxfmt';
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
 * `@holdfast/base/options`.
 */
function importsBelow(directory) {
  const found = new Set();
  for (const name of readdirSync(join(ROOT, directory), { recursive: true })) {
    if (!name.endsWith('.ts') || name.endsWith('.d.ts')) continue;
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

async function compare(path, content) {
  const text = JSON.stringify(content, null, 2);
  const { code: wanted } = await format(path, text, readJson('.oxfmtrc.json'));
  if (existsSync(join(ROOT, path)) && read(path) === wanted) return;
  if (isWriting) writeFileSync(join(ROOT, path), wanted);
  differences.push(path);
}

const layers = readJson(LAYERS);
const order = Object.keys(layers);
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

  if (parent === 'packages') {
    const entry = layers[name];
    if (entry === undefined)
      throw new Error(`${LAYERS} has no entry for the package ${name}. Add one with its layer.`);
    entry.imports = unique(others.map((each) => each.split('/')[1]));
    const upward = entry.imports.find((each) => order.indexOf(each) > order.indexOf(name));
    if (upward !== undefined)
      throw new Error(`${name} imports ${upward}, which is listed after it in ${LAYERS}`);
  }
}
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
