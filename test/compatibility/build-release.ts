/** Builds a released version from the git history of this clone. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '@holdfast/harness/systemd-hosts.js';
import { build } from 'esbuild';

export type Release = { readonly version: string; readonly commit: string };

/** The release before the current version. */
export const LATEST_RELEASE: Release = { version: '0.6.0', commit: '9b4ca3c14' };

/** All releases, oldest first. Only recordings and extended tests need the earlier ones. */
export const RELEASES: readonly Release[] = [
  { version: '0.1.0', commit: '9b96fc7' },
  { version: '0.2.0', commit: '50cce140' },
  { version: '0.3.0', commit: '1f4e8f29' },
  { version: '0.4.0', commit: '3ed4e4b2' },
  { version: '0.5.0', commit: 'ca9223c7' },
  LATEST_RELEASE,
];

const CLONE = join(import.meta.dirname, '../../..');
const INSTALL_TIMEOUT_MS = 600_000;
const RELATIVE_IMPORT = /(\bfrom |\bimport |\bimport\()"(\.[^"]*)\.ts"/g;

/** Returns the reason why the release cannot be built, or false. */
export function missingRelease({ version, commit }: Release): string | false {
  const { status } = spawnSync('git', ['-C', CLONE, 'cat-file', '-e', `${commit}^{commit}`]);
  return status !== 0 && `needs git and commit ${commit} (${version}): run git fetch --unshallow`;
}

export function releasedFile({ commit }: Release, path: string): string {
  return execFileSync('git', ['-C', CLONE, 'show', `${commit}:${path}`], { encoding: 'utf8' });
}

/** Returns the directory of the built release. The build is cached in the temporary directory. */
export async function builtRelease({ commit }: Release): Promise<string> {
  const uid = process.getuid?.() ?? 0;
  const cache = join(tmpdir(), `holdfast-releases-${uid}`);
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  if (statSync(cache).uid !== uid) throw new Error(`${cache} belongs to another user; remove it`);
  const target = join(cache, commit);
  if (existsSync(target)) return target;
  // Build in a temporary directory and rename it at the end, so that an interrupted build is never cached.
  const draft = mkdtempSync(`${target}-`);
  try {
    exportCommit(commit, draft);
    const options = ['--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund'];
    execFileSync('npm', ['ci', ...options], { cwd: draft, timeout: INSTALL_TIMEOUT_MS });
    await compileRelease(draft);
    if (!existsSync(target)) renameSync(draft, target);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return target;
}

/** Returns the path of the release's Debian package `holdfast`, which the release's own scripts build. */
export async function releasedPackage({ version, commit }: Release): Promise<string> {
  const directory = await cached(`release-${commit}`, async (draft) => {
    const cwd = join(draft, 'source');
    mkdirSync(cwd);
    exportCommit(commit, cwd);
    const time = execFileSync('git', ['-C', CLONE, 'log', '-1', '--format=%ct', commit]);
    const env = { ...process.env, SOURCE_DATE_EPOCH: String(time).trim() };
    const args = ['run', 'package:deb', '--', '--only', 'holdfast', '--to', draft];
    await promisify(execFile)('npm', args, { cwd, env });
    rmSync(cwd, { recursive: true });
  });
  return join(directory, `holdfast_${version}-1_all.deb`);
}

function exportCommit(commit: string, directory: string): void {
  const archive = join(directory, 'source.tar');
  execFileSync('git', ['-C', CLONE, 'archive', '--output', archive, commit]);
  execFileSync('tar', ['-xf', archive, '-C', directory]);
  rmSync(archive);
}

/** Compiles the product without type checking, which would take minutes for each release. */
async function compileRelease(checkout: string): Promise<void> {
  const entryPoints = ['packages', 'agents']
    .flatMap((parent) => readdirSync(join(checkout, parent)).map((name) => join(parent, name)))
    .filter((path) => existsSync(join(checkout, path, 'src')))
    .flatMap((path) =>
      readdirSync(join(checkout, path, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.ts') && !name.endsWith('.d.ts'))
        .map((name) => ({
          in: join(checkout, path, 'src', name),
          out: join(path, 'dist', name.slice(0, -'.ts'.length)),
        })),
    );
  const { outputFiles } = await build({
    absWorkingDir: checkout,
    entryPoints,
    outdir: checkout,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    tsconfig: 'tsconfig.base.json',
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text.replace(RELATIVE_IMPORT, '$1"$2.js"'));
  }
}
