// The checks that refuse a release before anything is built.
import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { read, run } from '../packages/files.mjs';

/** The Debian package of each program. */
const PROGRAMS = {
  'apt-ftparchive': 'apt-utils',
  'dpkg-deb': 'dpkg',
  git: 'git',
  gpg: 'gnupg',
  'gpg-agent': 'gnupg',
  gpgconf: 'gnupg',
  rpmbuild: 'rpm',
  rpmsign: 'rpm',
};

export function checkPrograms() {
  const absent = Object.keys(PROGRAMS).filter((name) => spawnSync(name, ['--version']).error);
  if (absent.length === 0) return;
  const packages = [...new Set(absent.map((name) => PROGRAMS[name]))].join(' ');
  throw new Error(`not in PATH: ${absent.join(', ')}; on Debian, run: apt install ${packages}`);
}

/** @param {string} directory */
export function checkOutput(directory) {
  const stat = statSync(directory, { throwIfNoEntry: false });
  if (stat === undefined) return;
  if (!stat.isDirectory()) throw new Error(`--out ${directory}: is not a directory`);
  const [entry] = readdirSync(directory);
  if (entry !== undefined)
    throw new Error(`--out ${directory}: already contains ${entry}; use a new or empty directory`);
}

/**
 * Throws unless the checkout is exactly the tagged release.
 *
 * @param {string} tag
 * @param {string} version
 */
export function checkTag(tag, version) {
  const refuse = (problem) => {
    throw new Error(`--tag ${tag}: ${problem}`);
  };
  if (tag !== `v${version}`) refuse(`this checkout has version ${version}; expected v${version}`);
  if (run('git', ['tag', '--points-at', 'HEAD', '--list', tag]) === '')
    refuse('the current commit does not have this tag; create the tag or check it out');
  const changes = run('git', ['status', '--porcelain']);
  if (changes !== '') refuse(`the checkout has changes; commit or remove them:\n${changes}`);
  const heading = new RegExp(`^## ${version.replaceAll('.', '\\.')} - \\d{4}-\\d\\d-\\d\\d$`, 'm');
  if (!heading.test(read('CHANGELOG.md')))
    refuse(`CHANGELOG.md lacks the heading "## ${version} - YYYY-MM-DD"; add the release's date`);
}
