// Prepares a checkout: installs the npm packages if they are missing or older than the lock file,
// then compiles what has changed. Requires only Node.js. Options:
//   --product  install and compile only what `npm start` needs; a later run without it adds the rest
//   --quiet    print nothing unless a step fails
import { execFile } from 'node:child_process';
import { existsSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { startProgress } from './progress.mjs';
import { readJson, ROOT } from './workspaces.mjs';

const isQuiet = process.argv.includes('--quiet') || process.env.HOLDFAST_SETUP_QUIET === '1';
const isProductOnly = process.argv.includes('--product');
const progress = isQuiet ? undefined : startProgress('looking for changed files');

/** @param {string} activity */
function report(activity) {
  if (progress === undefined) return;
  process.stderr.write(`[${process.uptime().toFixed(0).padStart(3)} s]  ${activity}\n`);
  progress.setActivity(activity);
  progress.noteOutput();
}

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  process.stderr.write(`Holdfast needs Node 20.19 or newer; this is ${process.versions.node}.\n`);
  process.exit(1);
}

function fail(step, output) {
  process.stderr.write(`${step} failed:\n${output}\n`);
  process.exit(1);
}

/** @param {string[]} args */
function npm(args) {
  return new Promise((resolve) => {
    execFile('npm', args, { cwd: ROOT, maxBuffer: 64 * 1024 * 1024 }, (error, stdout) => {
      if (error !== null) fail(`npm ${args[0]}`, `${stdout}${error.message}`);
      resolve();
    });
  });
}

const modules = join(ROOT, 'node_modules');
const lock = join(ROOT, 'package-lock.json');
const installed = join(modules, '.package-lock.json');
const isInstalled = existsSync(installed);
const hasTools = Object.keys(readJson('package.json').devDependencies).every((name) =>
  existsSync(join(modules, name)),
);
const isCurrent = isInstalled && statSync(installed).mtimeMs >= statSync(lock).mtimeMs;
if (!isCurrent || !(hasTools || isProductOnly)) {
  // `npm ci` would delete and reinstall everything; `npm install` applies only the difference.
  const command = isInstalled ? ['install', '--no-save'] : ['ci'];
  // With --omit, npm would also remove development tools that are already installed.
  const isMinimal = isProductOnly && !existsSync(join(modules, 'tap'));
  command.push(isMinimal ? '--omit=dev' : '--include=dev');
  report(`installing packages (npm ${command.join(' ')})`);
  // Without this cache file, npm inspects the packages that are actually installed.
  rmSync(installed, { force: true });
  await npm([...command, '--no-audit', '--no-fund', '--ignore-scripts']);
}

progress?.setActivity('looking for changed files');
// These modules import packages that may just have been installed.
const { compile } = await import('./compile.mjs');
try {
  await compile({ withTests: !isProductOnly, report });
  if (!isProductOnly) (await import('./agent-library.mjs')).writeAgentTypes(report);
  if (isProductOnly) report('finishing the build');
} catch (error) {
  fail('The build', error.message);
}
