// `npm run check`: runs the checks that do not need root. With the name of a package, it lints only that package, and
// tests only that package and the packages that depend on it.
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

/**
 * @param {string} script
 * @param {string[]} args
 */
function runScript(script, ...args) {
  run(script, 'npm', ['run', '--silent', script, '--', ...args]);
}

function checkEverything() {
  for (const script of ['format:check', 'types', 'lint', 'layers']) runScript(script);
  runScript('test', '--suite', 'slow');
}

function checkPackage(selected) {
  // A set also iterates over the elements that are added during the iteration.
  const affected = new Set([selected]);
  for (const { name } of affected)
    for (const other of packages) if (other.dependencies.includes(name)) affected.add(other);
  const directories = [...affected].map(({ directory }) => directory);
  const exists = (path) => existsSync(join(ROOT, path));
  runScript('types');
  runScript('lint:syntax', selected.directory);
  runScript('lint:types', selected.directory);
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
