// `npm run check`: runs the checks that do not need root. With the name of a package, it checks only that package and
// the packages that depend on it.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readJson, ROOT, workspaceDirectories } from './workspaces.mjs';

const TEST_RUNNER = 'tools/test-runner/main.mjs';

const packages = workspaceDirectories().map((directory) => {
  const { name, dependencies = {} } = readJson(`${directory}/package.json`);
  return { name, directory, dependencies: Object.keys(dependencies) };
});

/** Runs one step, and exits if it fails. */
function run(title, command, args) {
  process.stdout.write(`== ${title}\n`);
  const { status } = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

function checkEverything() {
  run('format', 'npx', ['prettier', '--check', '.']);
  for (const script of ['types:all', 'lint', 'layers', 'test'])
    run(script, 'npm', ['run', '--silent', script]);
}

function checkPackage(selected) {
  // A set also iterates over the elements that are added during the iteration.
  const affected = new Set([selected]);
  for (const { name } of affected)
    for (const other of packages) if (other.dependencies.includes(name)) affected.add(other);
  const directories = [...affected].map(({ directory }) => directory);
  const exists = (path) => existsSync(join(ROOT, path));
  const projects = directories
    .flatMap((directory) => [directory, `${directory}/test`])
    .filter((project) => exists(`${project}/tsconfig.json`));
  run('types', 'npm', ['run', '--silent', 'types', '--', ...projects]);
  run('lint', 'npx', ['eslint', selected.directory]);
  for (const directory of directories.filter((each) => exists(`${each}/test`)))
    run(`tests of ${directory}`, process.execPath, [TEST_RUNNER, `${directory}/test/`]);
}

const [name, ...extra] = process.argv.slice(2);
const selected = packages.find(({ directory }) => [directory, basename(directory)].includes(name));
if (name === undefined) {
  checkEverything();
} else if (selected === undefined || extra.length > 0) {
  const names = packages.map(({ directory }) => directory).join(', ');
  process.stderr.write(`Usage: npm run check [-- PACKAGE]\n\nPackages: ${names}\n`);
  process.exitCode = 2;
} else {
  checkPackage(selected);
}
