// Installs the generator on first use, and again when the lock file has changed.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const HERE = import.meta.dirname;
const LOCK = join(HERE, 'package-lock.json');
/** This copy is made last, so an interrupted installation is repeated. */
const INSTALLED_LOCK = join(HERE, 'node_modules/.installed-lock.json');

export function installDependencies() {
  if (existsSync(INSTALLED_LOCK) && readFileSync(INSTALLED_LOCK).equals(readFileSync(LOCK))) return;
  console.log('Installing the site generator in packaging/site/node_modules …');
  const options = ['--prefix', HERE, '--ignore-scripts', '--no-audit', '--no-fund'];
  const { status, error } = spawnSync('npm', ['ci', ...options], { cwd: HERE, stdio: 'inherit' });
  if (error !== undefined) throw new Error(`cannot run npm: ${error.message}`);
  if (status !== 0) throw new Error('npm ci failed; the first build needs the npm registry');
  copyFileSync(LOCK, INSTALLED_LOCK);
}
