// The command line that `npm run package:deb` and `package:rpm` share.
// The builds are reproducible: timestamps come from SOURCE_DATE_EPOCH or the last commit.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from '../workspaces.mjs';
import { run } from './files.mjs';
import { stageHoldfast, stageRuntime } from './stage.mjs';

/**
 * @typedef {object} StagedPackage
 * @property {string} name
 * @property {string} directory The package's files. The parent directory is free for temporary files.
 * @property {string} target The output directory.
 * @property {Record<string, string>} words The values for the templates.
 * @property {Date} date
 * @property {boolean} isCompressed
 *
 * @typedef {object} PackageFormat
 * @property {string} name
 * @property {string} program The program that builds the packages.
 * @property {string} settingsDirectory
 * @property {Record<string, string>} [hooks] The package manager's hooks in `packaging`, with their installed paths.
 * @property {string} zshDirectory The directory for completions in /usr/share/zsh.
 * @property {string} copyright The text that precedes the licenses of the bundled libraries.
 * @property {Record<string, string>} scriptWords The values for the scripts in packaging/common.
 * @property {(staged: StagedPackage) => string} pack Builds a package and returns its path.
 */

const STAGES = new Map([
  ['holdfast', stageHoldfast],
  ['holdfast-runtime', stageRuntime],
]);
const ARCHITECTURE_ALIASES = { x64: 'amd64', x86_64: 'amd64', aarch64: 'arm64' };

const USAGE = `[-- OPTIONS]

  --to DIR           the output directory (default: dist)
  --version VERSION  the version (default: that of packages/base/package.json)
  --arch ARCH        the architecture of holdfast-runtime: amd64 or arm64 (default: this machine's)
  --only NAME        build only holdfast or holdfast-runtime
  --uncompressed     do not compress the packages, which is faster

DEBFULLNAME and DEBEMAIL name the maintainer.
`;

const OPTIONS = {
  to: { type: 'string', default: join(ROOT, 'dist') },
  version: { type: 'string' },
  arch: { type: 'string', default: process.arch },
  only: { type: 'string' },
  uncompressed: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
};

const MAINTAINER = `${process.env.DEBFULLNAME ?? 'Holdfast maintainers'} <${process.env.DEBEMAIL ?? 'maintainers@holdfast.example'}>`;

function buildPackage(name, options, format) {
  const stage = STAGES.get(name);
  if (stage === undefined)
    throw new Error(`--only ${name}: expected ${[...STAGES.keys()].join(' or ')}`);
  const work = mkdtempSync(join(tmpdir(), `holdfast-${format.name}-`));
  try {
    const [directory, target] = [join(work, 'files'), resolve(options.to)];
    const architecture = ARCHITECTURE_ALIASES[options.arch] ?? options.arch;
    const words = { ...stage(directory, { ...options, architecture }, format), MAINTAINER };
    // Copied files have the modes of the checkout, which depend on its owner's umask.
    run('chmod', ['-R', 'u+rwX,go+rX,go-w', directory]);
    mkdirSync(target, { recursive: true });
    const date = new Date(Number(process.env.SOURCE_DATE_EPOCH) * 1000);
    return format.pack({
      name,
      directory,
      target,
      words,
      date,
      isCompressed: !options.uncompressed,
    });
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** @param {PackageFormat} format */
export function runPackageCommand(format) {
  try {
    const { values: options } = parseArgs({ options: OPTIONS });
    if (options.help) {
      process.stdout.write(`npm run package:${format.name} ${USAGE}`);
      return;
    }
    if (spawnSync(format.program, ['--version']).error !== undefined)
      throw new Error(`${format.program} is not in PATH; install it`);
    process.umask(0o022);
    process.env.SOURCE_DATE_EPOCH ??= run('git', ['log', '-1', '--format=%ct']);
    for (const name of options.only === undefined ? STAGES.keys() : [options.only])
      process.stdout.write(`${buildPackage(name, options, format)}\n`);
  } catch (error) {
    process.stderr.write(`package:${format.name}: ${error.message}\n`);
    process.exitCode = 1;
  }
}
