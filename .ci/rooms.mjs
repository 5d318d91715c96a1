// Checks the declared dependencies of each package against its actual imports. This covers packages/rooms.json, the
// dependencies in package.json, and the references in tsconfig.json.
//
// `--write` corrects the files; without it, differences are listed and the check fails. An allowed import that is not
// used also counts as a difference.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { format } from 'prettier';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const ROOMS = 'packages/rooms.json';
const isWriting = process.argv.includes('--write');
const differences = [];

const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const json = (path) => JSON.parse(read(path));

/** Maps each package name to its directory. */
const folders = new Map(
  ['packages', 'agents'].flatMap((floor) =>
    readdirSync(join(ROOT, floor))
      .map((name) => `${floor}/${name}`)
      .filter((folder) => existsSync(join(ROOT, folder, 'package.json')))
      .map((folder) => [json(`${folder}/package.json`).name, folder]),
  ),
);

/**
 * Returns the workspace imports of the sources under `folder`, such as `@holdfast/cib` or
 * `@holdfast/lab/test/bench.js`.
 */
function importsBelow(folder) {
  const found = new Set();
  for (const name of readdirSync(join(ROOT, folder), { recursive: true })) {
    if (!name.endsWith('.ts')) continue;
    const text = read(join(folder, name));
    for (const [, specifier] of text.matchAll(
      /(?:\bfrom|\bimport|\bimport\(|resolve\()\s*'(@holdfast\/[^']+)'/g,
    ))
      found.add(specifier);
  }
  return [...found].sort();
}

function folderOf(specifier) {
  const folder = folders.get(specifier.split('/').slice(0, 2).join('/'));
  if (folder === undefined) throw new Error(`no package is called ${specifier}`);
  return folder;
}

const unique = (list) => [...new Set(list)].sort();

/** Returns the TypeScript projects that must be built before `project`. */
function references(project, specifiers) {
  const needed = specifiers.map((specifier) => {
    const isTest = specifier.split('/')[2] === 'test';
    return isTest ? `${folderOf(specifier)}/test` : folderOf(specifier);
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

const rooms = json(ROOMS);
const order = Object.keys(rooms);
const projects = [];
for (const folder of [...folders.values()].sort()) {
  const [floor, name] = folder.split('/');
  const imports = importsBelow(`${folder}/src`);
  const others = imports.filter((specifier) => folderOf(specifier) !== folder);

  const manifest = json(`${folder}/package.json`);
  const foreign = Object.entries(manifest.dependencies ?? {}).filter(
    ([each]) => !each.startsWith('@holdfast/'),
  );
  const own = unique(others.map((each) => each.split('/').slice(0, 2).join('/')));
  const dependencies = Object.fromEntries([
    ...own.map((each) => [each, manifest.version]),
    ...foreign,
  ]);
  if (Object.keys(dependencies).length > 0 || manifest.dependencies) {
    await compare(`${folder}/package.json`, { ...manifest, dependencies });
  }
  await compare(`${folder}/tsconfig.json`, {
    ...json(`${folder}/tsconfig.json`),
    references: references(folder, others),
  });
  projects.push(folder);

  if (floor === 'packages') {
    const room = rooms[name];
    if (room === undefined)
      throw new Error(`${ROOMS} does not name ${name}: on which floor is it?`);
    room.imports = unique(others.map((each) => each.split('/')[1]));
    const upward = room.imports.find((each) => order.indexOf(each) > order.indexOf(name));
    if (upward !== undefined) throw new Error(`${name} imports ${upward}, which stands above it`);
  }
  if (existsSync(join(ROOT, folder, 'test/tsconfig.json'))) {
    const test = `${folder}/test`;
    const config = json(`${test}/tsconfig.json`);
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
  ...json('test/tsconfig.json'),
  references: references('test', importsBelow('test')),
});
projects.push('test');
await compare('tsconfig.json', { files: [], references: projects.map((path) => ({ path })) });
await compare(ROOMS, rooms);

if (differences.length > 0) {
  const verb = isWriting
    ? 'corrected'
    : 'do not fit the imports (npm run rooms:write corrects them)';
  process.stdout.write(`${verb}:\n${differences.map((each) => `  ${each}\n`).join('')}`);
  if (!isWriting) process.exitCode = 1;
}
