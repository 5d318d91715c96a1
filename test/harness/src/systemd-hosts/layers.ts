/** The read-only layers below the disks of the hosts: a Debian image, and Holdfast's installed packages. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '../paths.ts';
import { CACHE, cached, hashOfFiles, shortHash } from './cache.ts';
import { outputOf } from './shell.ts';

export const SCRIPTS = join(CHECKOUT, 'test/harness/scripts/systemd');

/** The Debian release of the hosts. The extended tests repeat a few with `trixie`. */
const SUITE = process.env['HOLDFAST_TEST_DEBIAN'] ?? 'bookworm';

/** Debian 12 has only the first version of Compose. */
export const ENGINE_SUITE = 'trixie';
export const ENGINE_PACKAGES: readonly string[] = [
  ...['docker.io', 'docker-cli', 'docker-compose', 'podman', 'runc', 'systemd-container'],
  ...['mariadb-server', 'haproxy', 'resource-agents'],
  ...['libvirt-daemon-system', 'libvirt-clients', 'libxml2-utils'],
  ...['qemu-system-x86', 'qemu-utils', 'ovmf', 'swtpm-tools'],
  ...['acl', 'attr', 'busybox-static', 'e2fsprogs', 'jq'],
];

const VARIANT_PACKAGES: readonly string[] = ['rust-coreutils', 'sudo-rs'];

/** Returns the directory in which image.sh has created `root` and `repository`. */
export function imageDirectory(suite = SUITE): string {
  const hash = shortHash(readFileSync(join(SCRIPTS, 'image-packages')));
  return join(CACHE, 'images', `${suite}-${hash}`);
}

/** Returns the reason to skip a test whose hosts install these Debian packages, or false. */
export function missingSystemdHosts(
  packages: readonly string[] = [],
  suite = SUITE,
): string | false {
  const reason = missing({ root: true, packages: ['iproute2', 'systemd-container'] });
  if (reason !== false) return reason;
  if (!readFileSync('/proc/mounts', 'utf8').includes(' cgroup2 ')) return 'needs a cgroup2 mount';
  const index = join(imageDirectory(suite), 'repository/Packages');
  if (!existsSync(index)) return `needs the ${suite} image (npm run setup:peers [-- --nightly])`;
  const offered = readFileSync(index, 'utf8').split('\n');
  const absent = packages.filter((name) => !offered.includes(`Package: ${name}`)).join(', ');
  return absent !== '' && `needs ${absent} for the hosts (npm run setup:peers -- --nightly)`;
}

async function runBuildScript(name: string, ...args: readonly string[]): Promise<void> {
  const env = { ...process.env, HOLDFAST_RUNTIME_CACHE: join(CACHE, 'runtime') };
  const command = [process.execPath, join(CHECKOUT, 'tools/build', name), ...args];
  outputOf(name, await runProgram(command, { env }));
}

async function buildPackages(): Promise<string> {
  // The test runner has already built the bundle.
  if (process.env['HOLDFAST_TEST_BUNDLE'] === undefined) await runBuildScript('prepare.mjs');
  const hash = shortHash(
    hashOfFiles(join(CHECKOUT, 'build'), /^cache\/|\.map$/),
    ...['packaging', 'tools/build'].map((path) => hashOfFiles(join(CHECKOUT, path))),
  );
  return cached(`packages-${hash}`, (directory) =>
    runBuildScript('package-deb.mjs', '--uncompressed', '--to', directory),
  );
}

let checkoutPackages: Promise<string> | undefined;

/** Returns a directory with the Debian packages of this checkout. A change to the manual does not rebuild them. */
export function builtPackages(): Promise<string> {
  checkoutPackages ??= buildPackages();
  return checkoutPackages;
}

/** Returns a layer with packages that include `ENGINE_PACKAGES`. It does not depend on the build. */
async function engineLayer(packages: readonly string[]): Promise<string> {
  const [image, script] = [imageDirectory(ENGINE_SUITE), join(SCRIPTS, 'engines.sh')];
  const name = `engines-${shortHash(image, readFileSync(script), ...packages)}`;
  const entry = await cached(name, async (directory) =>
    outputOf('apt-get', await runProgram(['bash', script, image, directory, ...packages])),
  );
  return join(entry, 'layer');
}

/** Returns the layer that gives a Debian 13 host rust-coreutils, sudo-rs and systemd-networkd. */
export async function variantLayer(): Promise<string> {
  const [image, script] = [imageDirectory(ENGINE_SUITE), join(SCRIPTS, 'variant.sh')];
  const entry = await cached(
    `variant-${shortHash(image, readFileSync(script))}`,
    async (directory) =>
      outputOf('variant.sh', await runProgram(['bash', script, image, directory])),
  );
  return join(entry, 'layer');
}

/** Returns the reason to skip a test with a `variantHost` whose hosts install these Debian packages, or false. */
export function missingVariantHosts(packages: readonly string[] = []): string | false {
  return missingSystemdHosts([...VARIANT_PACKAGES, ...packages], ENGINE_SUITE);
}

/** Returns the layers below Holdfast's, as the option `lowerdir` of overlayfs takes them. */
export async function debianLayers(suite = SUITE, engines?: readonly string[]): Promise<string> {
  const root = join(imageDirectory(suite), 'root');
  return engines === undefined ? root : `${await engineLayer(engines)}:${root}`;
}

/** Returns the layer in which the built packages are installed. */
export async function installedLayer(suite = SUITE, engines?: readonly string[]): Promise<string> {
  const [lower, packages] = await Promise.all([debianLayers(suite, engines), builtPackages()]);
  const script = join(SCRIPTS, 'install.sh');
  const name = `installed-${shortHash(lower, packages, readFileSync(script))}`;
  const entry = await cached(name, async (directory) =>
    outputOf('dpkg', await runProgram(['bash', script, lower, packages, directory])),
  );
  return join(entry, 'layer');
}
