/** Asks the package manager about the files of a service. */
import { describeFailedCommand } from '@holdfast/agent';
import { LIST_PACKAGED_SETTINGS, mayBePackaged, packagedSettings } from '@holdfast/base';
import { fileVersion } from './contents.ts';
import type { Inspection } from './inspection.ts';

/** dpkg knows a file in /usr/lib under only one of its two paths. */
const QUERY = String.raw`if command -v dpkg-query >/dev/null; then
  package=$(LC_ALL=C dpkg-query --search "$1" "/usr$1" 2>/dev/null | sed -n '/^[^ ]*: /{s/: .*//p;q}')
  [ -n "$package" ] && dpkg-query --show --showformat='$'{Version} "$package"
else rpm --query --queryformat '%{VERSION}-%{RELEASE}' --file "/usr$1"; fi`;
const CACHED_MAX = 1000;
/** One of these changes with every installation. */
const DATABASES = [
  '/var/lib/dpkg/status',
  ...['rpmdb.sqlite', 'Packages', 'Packages.db'].map((name) => `/var/lib/rpm/${name}`),
];

/** An update replaces the file, even if its content is the same. */
const cache = new Map<string, { readonly file: string; readonly version: string | undefined }>();

/**
 * While the nodes are updated one at a time, a package's files differ. Returns undefined if the file is outside
 * /usr/lib, or belongs to no package.
 */
export async function packageVersionOf(
  inspection: Inspection,
  path: string,
): Promise<string | undefined> {
  const [, below] = /^(?:\/usr)?(\/lib\/.*)/.exec(path) ?? [];
  if (below === undefined) return undefined;
  const file = fileVersion(await inspection.paths.look(path));
  const known = cache.get(path);
  if (known?.file === file) return known.version;
  const { code, stdout } = await inspection.host.run(['sh', '-c', QUERY, 'sh', below]);
  const version = code === 0 ? stdout.trim() : undefined;
  if (cache.size >= CACHED_MAX) cache.clear();
  if (code !== undefined) cache.set(path, { file, version });
  return version;
}

const knownSettings = new Map<
  string,
  { readonly version: string; readonly paths: readonly string[] }
>();

/** Returns the paths in /etc that belong to the packages of the service's units and programs. */
export async function findPackagedSettings(inspection: Inspection): Promise<readonly string[]> {
  const owned = [...inspection.packaged].filter(mayBePackaged).sort();
  if (owned.length === 0) return [];
  let version = '';
  for (const path of DATABASES) version += fileVersion(await inspection.paths.look(path));
  const known = knownSettings.get(owned.join());
  if (known?.version === version) return known.paths;
  const ran = await inspection.host.run(['sh', '-c', LIST_PACKAGED_SETTINGS, 'sh', ...owned]);
  // Without this answer, the digests and the list would look complete.
  if (ran.code !== 0) throw new Error(`the package query failed: ${describeFailedCommand(ran)}`);
  const values = (key: string): readonly string[] =>
    ran.stdout.match(new RegExp(`(?<=^${key}=).*`, 'gm')) ?? [];
  const paths = packagedSettings(values('package'), values('entry'));
  if (knownSettings.size >= CACHED_MAX) knownSettings.clear();
  knownSettings.set(owned.join(), { version, paths });
  return paths;
}
