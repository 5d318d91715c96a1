// Builds the bundle, unless it is newer than all sources. npm runs this script before packing `holdfast`, and when
// the package is installed from a Git URL.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { prepareGitClone } from './git-install.mjs';
import { isProduct, ROOT, workspaceDirectories } from './workspaces.mjs';

const bundle = join(ROOT, 'build/package.json');

/** Other inputs of the bundle. */
const OTHERS = [
  'agents/alerts',
  'agents/ocf',
  'agents/sbin',
  'libexec',
  'package-lock.json',
  'packages/web/browser/src',
  'packaging/licenses',
  'tools/build',
];

function isNewerThanSources(time) {
  // Each package.json is an input because it contains the version.
  const sources = workspaceDirectories()
    .filter(isProduct)
    .flatMap((directory) => [join(directory, 'src'), join(directory, 'package.json')]);
  const files = [...sources, ...OTHERS]
    .map((path) => join(ROOT, path))
    .filter((path) => existsSync(path))
    .flatMap((path) =>
      statSync(path).isDirectory()
        ? readdirSync(path, { recursive: true }).map((name) => join(path, name))
        : [path],
    );
  return files.every((path) => statSync(path).mtimeMs < time);
}

prepareGitClone();
if (!existsSync(bundle) || !isNewerThanSources(statSync(bundle).mtimeMs)) {
  // This module imports packages that may just have been installed.
  const { compile } = await import('./compile.mjs');
  // The bundle is made from the sources, but the build scripts import the compiled packages.
  await compile({ withTests: false });
  execFileSync(process.execPath, ['tools/build/bundle.mjs'], {
    cwd: ROOT,
    stdio: ['ignore', 2, 2],
  });
}
