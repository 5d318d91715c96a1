// Installs the npm packages that a command needs. Imports only Node.js modules, because it runs before `npm ci`.
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { testLockFile } from './test-packages.mjs';
import { readJson, ROOT } from './workspaces.mjs';

const MODULES = join(ROOT, 'node_modules');
/** npm's record of the installed packages. */
const INSTALLED = join(MODULES, '.package-lock.json');

/** @returns {Promise<void>} */
function npm(directory, args) {
  const options = ['--prefix', directory, '--no-audit', '--no-fund', '--ignore-scripts'];
  return new Promise((resolve, reject) => {
    const settings = { cwd: directory, maxBuffer: 64 * 1024 * 1024 };
    execFile('npm', [...args, ...options], settings, (error, stdout) =>
      error === null ? resolve() : reject(new Error(`${stdout}${error.message}`)),
    );
  });
}

/** Installs the packages in a project of their own, and moves those that are missing into the checkout. */
async function addTestPackages(report) {
  const lock = testLockFile();
  // A nested package moves with its parent.
  const isMissing = (path) => !path.includes('/node_modules/') && !existsSync(join(ROOT, path));
  const missing = Object.keys(lock.packages).filter(isMissing);
  if (missing.length === 0) return;
  report('installing the packages of the tests');
  const project = join(MODULES, `.cache/holdfast-test-packages-${process.pid}`);
  try {
    mkdirSync(project, { recursive: true });
    copyFileSync(join(ROOT, '.npmrc'), join(project, '.npmrc'));
    writeFileSync(join(project, 'package.json'), JSON.stringify(lock.packages['']));
    writeFileSync(join(project, 'package-lock.json'), JSON.stringify(lock));
    await npm(project, ['ci']);
    for (const path of missing.filter(isMissing)) {
      mkdirSync(dirname(join(ROOT, path)), { recursive: true });
      renameSync(join(project, path), join(ROOT, path));
    }
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}

/**
 * Installs the packages of a scope if they are missing or older than the lock file. Each scope includes the one before.
 *
 * @param {'product' | 'tests' | 'all'} scope
 * @param {(activity: string) => void} report
 */
export async function install(scope, report) {
  const isInstalled = existsSync(INSTALLED);
  const hasTools = Object.keys(readJson('package.json').devDependencies).every((name) =>
    existsSync(join(MODULES, name)),
  );
  const isCurrent =
    isInstalled && statSync(INSTALLED).mtimeMs >= statSync(join(ROOT, 'package-lock.json')).mtimeMs;
  if (!isCurrent || (scope === 'all' && !hasTools)) {
    // `npm ci` would delete and reinstall everything; `npm install` applies only the difference.
    const command = isInstalled ? ['install', '--no-save'] : ['ci'];
    // With --omit, npm would also remove development tools that are already installed.
    const withTools = scope === 'all' || existsSync(join(MODULES, 'eslint'));
    command.push(withTools ? '--include=dev' : '--omit=dev');
    report(`installing packages (npm ${command.join(' ')})`);
    // Without this cache file, npm inspects the packages that are actually installed.
    rmSync(INSTALLED, { force: true });
    await npm(ROOT, command);
  }
  if (scope === 'tests') await addTestPackages(report);
}
