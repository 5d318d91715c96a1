// Signs the packages in a release directory, and adds the indexes that describe them.
//
// The APT repository is flat, so that it also works on a server without subdirectories, such as a release page.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { digest, put, run } from '../packages/files.mjs';

/** APT asks for confirmation if `Origin` or `Label` changes between releases. */
const RELEASE_FIELDS = { Origin: 'Holdfast', Label: 'Holdfast' };

function writeAptRepository(directory, architectures, signer) {
  const index = (...args) =>
    `${run('apt-ftparchive', [...args, '.'], { cwd: directory, stdio: 'pipe' })}\n`;
  // Some object stores do not resolve `./` in a URL.
  const packages = index('packages').replaceAll(/^Filename: \.\//gm, 'Filename: ');
  put(join(directory, 'Packages'), packages);
  put(join(directory, 'Packages.gz'), gzipSync(packages, { level: 9 }));
  const fields = Object.entries({ ...RELEASE_FIELDS, Architectures: architectures.join(' ') });
  const options = fields.map(([name, value]) => `-oAPT::FTPArchive::Release::${name}=${value}`);
  const release = join(directory, 'Release');
  put(release, index(...options, 'release'));
  signer.sign(release, join(directory, 'InRelease'), '--clearsign');
  signer.sign(release, `${release}.gpg`, '--detach-sign');
}

/**
 * @param {string} directory
 * @param {string[]} architectures
 * @param {import('./signing-key.mjs').Signer} signer
 */
export function signRelease(directory, architectures, signer) {
  const names = () => readdirSync(directory).sort();
  const rpms = names().filter((name) => name.endsWith('.rpm'));
  signer.signRpms(rpms.map((name) => join(directory, name)));
  writeAptRepository(directory, architectures, signer);
  put(join(directory, 'holdfast.asc'), signer.publicKey);
  const lines = names().map((name) => `${digest('sha256', join(directory, name))}  ${name}\n`);
  const sums = join(directory, 'SHA256SUMS');
  put(sums, lines.join(''));
  signer.sign(sums, `${sums}.asc`, '--detach-sign');
}
