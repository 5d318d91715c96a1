// Prepares the temporary clone from which npm installs a Git URL. Imports only Node.js modules.
//
// npm runs a second `npm install` in the clone to get the build tools. That command inherits `--global`, in which case
// it installs no tools and links the clone into the global directory instead. The first npm would then unpack the
// package through that link, and delete it together with the clone.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { resolveManualLinks } from './manual/install.mjs';
import { ROOT } from './workspaces.mjs';

/** Does nothing in any other checkout. */
export function prepareGitClone() {
  if (!process.env._PACOTE_NO_PREPARE_ || !basename(ROOT).startsWith('git-clone')) return;
  const link = join(process.env.npm_config_global_prefix ?? '/', 'lib/node_modules/holdfast');
  if (existsSync(link) && realpathSync(link) === ROOT) {
    unlinkSync(link);
    mkdirSync(link);
  }
  if (!existsSync(join(ROOT, 'node_modules/esbuild'))) {
    const local = ['--global=false', '--location=project', '--prefix', ROOT];
    const options = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund'];
    execFileSync('npm', ['ci', ...local, ...options], { cwd: ROOT, stdio: ['ignore', 2, 2] });
  }
  resolveManualLinks(ROOT);
}
