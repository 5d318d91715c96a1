/** Finds the files that a PostgreSQL server reads. The result does not depend on whether it is running. */
import { readdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { isPostgresRoleSetting } from './values/postgres-settings.ts';

type Read = (path: string) => Promise<string | undefined>;
type Found = { readonly paths: Set<string>; readonly settings: Map<string, string> };

const SETTING = /^[ \t]*(\w+)[ \t=]*(?:'((?:[^'\n]|'')*)'|"([^"\n]*)"|([^\s#]+))/gm;
/** PostgreSQL itself refuses deeper includes. */
const NESTING_MAX = 10;
const SSL_FILES = { ssl_cert_file: 'server.crt', ssl_key_file: 'server.key', ssl_ca_file: '' };

/** `paths` has the required files and the optional ones that exist. It is empty until there is a configuration. */
export async function findPostgresFiles(
  read: Read,
  configFile: string,
  data: string,
): Promise<Found & { readonly hbaFile: string }> {
  const [paths, settings] = [new Set<string>(), new Map<string, string>()];
  await follow(read, configFile, { paths, settings });
  const altered: Found = { paths: new Set(), settings: new Map() };
  await follow(read, `${data}/postgresql.auto.conf`, altered);
  for (const [name, value] of altered.settings) settings.set(name, value);
  const hbaFile = resolve(data, settings.get('hba_file') ?? 'pg_hba.conf');
  if (paths.size === 0) return { paths, settings, hbaFile };
  // The file of ALTER SYSTEM belongs to one node while it holds the server's role, as it does after a start by hand.
  if (![...altered.settings.keys()].some(isPostgresRoleSetting))
    for (const path of altered.paths) paths.add(path);
  for (const path of [hbaFile, resolve(data, settings.get('ident_file') ?? 'pg_ident.conf')])
    await follow(read, path, { paths, settings: new Map() });
  const ssl = /^(on|true|yes|1)$/i.test(settings.get('ssl') ?? '') ? Object.entries(SSL_FILES) : [];
  for (const path of [hbaFile, ...ssl.map(([name, usual]) => settings.get(name) ?? usual)])
    if (path !== '') paths.add(resolve(data, path));
  return { paths, settings, hbaFile };
}

async function follow(read: Read, path: string, found: Found, depth = 0): Promise<void> {
  const text = found.paths.has(path) || depth > NESTING_MAX ? undefined : await read(path);
  if (text === undefined) return;
  found.paths.add(path);
  for (const [, word = '', ...forms] of text.matchAll(SETTING)) {
    const [name, value] = [word.toLowerCase(), forms.join('').replaceAll("''", "'")];
    found.settings.set(name, value);
    for (const each of await includedFiles(name, resolve(dirname(path), value)))
      await follow(read, each, found, depth + 1);
  }
}

async function includedFiles(name: string, path: string): Promise<readonly string[]> {
  if (name !== 'include_dir') return /^include(_if_exists)?$/.test(name) ? [path] : [];
  const names = (await readdir(path).catch((): string[] => [])).filter((each) =>
    /^[^.].*\.conf$/.test(each),
  );
  return names.sort().map((each) => `${path}/${each}`);
}
