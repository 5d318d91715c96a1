/** Packages that are built once for each run of the test runner, and shared by its tests. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from './paths.ts';
import { cached, shortHash } from './systemd-hosts/cache.ts';
import { outputOf } from './systemd-hosts/shell.ts';

let builds = process.env['HOLDFAST_TEST_BUILDS'];

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-builds-'));
  process.once('exit', () => {
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}

/** Returns the paths of the files that `npm run package:FORMAT -- ARGS` builds. The caller must not change them. */
export async function packagesOf(
  format: 'deb' | 'rpm' | 'npm',
  ...args: readonly string[]
): Promise<readonly string[]> {
  builds ??= temporaryDirectory();
  const script = join(CHECKOUT, `tools/build/package-${format}.mjs`);
  const build = async (to: string): Promise<string> =>
    outputOf(script, await runProgram([process.execPath, script, ...args, '--to', to]));
  const directory = await cached(`${format}-${shortHash(args.join(' '))}`, build, builds);
  return readdirSync(directory).map((name) => join(directory, name));
}

/** Like `packagesOf`, but copies the files into a directory. */
export async function copyPackages(
  to: string,
  ...build: Parameters<typeof packagesOf>
): Promise<void> {
  for (const path of await packagesOf(...build)) cpSync(path, join(to, basename(path)));
}
