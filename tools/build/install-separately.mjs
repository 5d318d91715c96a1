// Installs the packages of a tool that is outside the npm workspaces and has its own lock file.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ROOT } from './workspaces.mjs';

/**
 * Installs the packages on first use, and again when the lock file has changed.
 *
 * @param {string} name the tool, for the progress message
 * @param {string} directory
 */
export function installSeparately(name, directory) {
  const lock = join(directory, 'package-lock.json');
  // This copy is made last, so an interrupted installation is repeated.
  const installedLock = join(directory, 'node_modules/.installed-lock.json');
  if (existsSync(installedLock) && readFileSync(installedLock).equals(readFileSync(lock))) return;
  console.log(`Installing ${name} in ${relative(ROOT, directory)}/node_modules …`);
  const args = ['ci', '--prefix', directory, '--ignore-scripts', '--no-audit', '--no-fund'];
  const { status, error } = spawnSync('npm', args, { cwd: directory, stdio: 'inherit' });
  if (error !== undefined) throw new Error(`cannot run npm: ${error.message}`);
  if (status !== 0) throw new Error('npm ci failed; the first run needs the npm registry');
  copyFileSync(lock, installedLock);
}
