// Prepares a checkout: installs the npm packages if they are missing or older than the lock file,
// then compiles what has changed. Requires only Node.js. Options:
//   --product  do not compile the tests
//   --quiet    print nothing unless a step fails
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './workspaces.mjs';

const isQuiet = process.argv.includes('--quiet') || process.env.HOLDFAST_SETUP_QUIET === '1';
const isProductOnly = process.argv.includes('--product');
const PROGRESS_INTERVAL_MS = 5000;

const elapsed = () => `${process.uptime().toFixed(0).padStart(3)} s`;
const report = (text) => {
  if (!isQuiet) process.stderr.write(`[${elapsed()}] ${text}\n`);
};

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  process.stderr.write(`Holdfast needs Node 20.19 or newer; this is ${process.versions.node}.\n`);
  process.exit(1);
}

function fail(step, output) {
  process.stderr.write(`${step} failed:\n${output}\n`);
  process.exit(1);
}

/** Runs npm, and reports the number of unpacked packages while it runs. */
function npm(args) {
  const progress = setInterval(() => {
    const count = existsSync(modules) ? readdirSync(modules).length : 0;
    report(`still installing (${count} entries in node_modules)`);
  }, PROGRESS_INTERVAL_MS);
  return new Promise((resolve) => {
    execFile('npm', args, { cwd: ROOT, maxBuffer: 64 * 1024 * 1024 }, (error, stdout) => {
      clearInterval(progress);
      if (error !== null) fail(`npm ${args[0]}`, `${stdout}${error.message}`);
      resolve();
    });
  });
}

const modules = join(ROOT, 'node_modules');
const lock = join(ROOT, 'package-lock.json');
const installed = join(modules, '.package-lock.json');
const isInstalled = existsSync(installed);
if (!isInstalled || statSync(installed).mtimeMs < statSync(lock).mtimeMs) {
  // `npm ci` would delete and reinstall everything; `npm install` applies only the difference.
  const command = isInstalled ? ['install', '--no-save'] : ['ci'];
  report(`installing packages (npm ${command.join(' ')})`);
  // Without this cache file, npm inspects the packages that are actually installed.
  rmSync(installed, { force: true });
  await npm([...command, '--no-audit', '--no-fund', '--ignore-scripts']);
}

// These modules import packages that may just have been installed.
const { compile } = await import('./compile.mjs');
const { writeAgentTypes } = await import('./agent-library.mjs');
try {
  await compile({ withTests: !isProductOnly, report });
  if (!isProductOnly) writeAgentTypes(report);
} catch (error) {
  fail('The build', error.message);
}
