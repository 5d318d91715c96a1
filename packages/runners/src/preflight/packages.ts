/** Finds the package that has installed a file. While the nodes are updated one at a time, such files differ. */
import { fileVersion } from './contents.ts';
import type { Inspection } from './inspection.ts';

/** dpkg knows a file in /usr/lib under only one of its two paths. */
const QUERY = String.raw`if command -v dpkg-query >/dev/null; then
  package=$(LC_ALL=C dpkg-query --search "$1" "/usr$1" 2>/dev/null | sed -n '/^[^ ]*: /{s/: .*//p;q}')
  [ -n "$package" ] && dpkg-query --show --showformat='$'{Version} "$package"
else rpm --query --queryformat '%{VERSION}-%{RELEASE}' --file "/usr$1"; fi`;
const CACHED_MAX = 1000;

/** An update replaces the file, even if its content is the same. */
const cache = new Map<string, { readonly file: string; readonly version: string | undefined }>();

/** Returns undefined if the file is outside /usr/lib, or belongs to no package. */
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
