/** Queries the server whose data is kept, and checks that the other node has what a copy of it needs. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { parseProbeOutput, probeNode, type RecipeNode, runScript } from '../../change/nodes.ts';
import { checkModules, type DatabaseContents, queryDatabaseContents } from './contents.ts';

export type SourceServer = {
  readonly settings: Readonly<Record<string, string>>;
  /** The settings that `ALTER SYSTEM` has set, which override all other files. */
  readonly alteredSettings: readonly string[];
  /** The value of `rolpassword` for the role postgres, or an empty string if it has no password. */
  readonly storedPassword: string;
  readonly sizeBytes: number;
  /** The configuration files, including certificates and keys. */
  readonly files: readonly string[];
  readonly tablespaces: readonly string[];
  readonly contents: DatabaseContents;
};

const QUERY = `SELECT 'setting=' || name || ' ' || setting FROM pg_settings WHERE name IN (
  'config_file', 'hba_file', 'listen_addresses', 'wal_level', 'max_wal_senders', 'max_replication_slots', 'fsync',
  'full_page_writes');
SELECT 'altered=' || name FROM pg_file_settings WHERE sourcefile LIKE '%/postgresql.auto.conf';
SELECT 'password=' || rolpassword FROM pg_authid WHERE rolname = 'postgres';
SELECT 'size=' || sum(pg_database_size(oid)) FROM pg_database;
SELECT DISTINCT 'file=' || sourcefile FROM pg_file_settings;
SELECT 'file=' || setting FROM pg_settings WHERE name IN ('hba_file', 'ident_file')
  OR name IN ('ssl_cert_file', 'ssl_key_file', 'ssl_ca_file') AND setting LIKE '/%' AND current_setting('ssl')::boolean;
SELECT 'tablespace=' || pg_tablespace_location(oid) FROM pg_tablespace;
`;

/** Each argument is a kind and a value, separated by a colon. The script prints those that the node lacks. */
const FIND_MISSING = `for item; do
  value=\${item#*:}
  case $item in
    file:*) can postgres -r "$value" ;;
    tablespace:*) can postgres -w "$value" && [ -z "$(ls -A -- "$value" | grep -vx lost+found)" ] ;;
  esac || echo "lacks=$item"
done`;

/** Returns the command that runs the SQL on its standard input as the superuser. */
export function psqlCommand(
  binaries: string,
  port: number,
  socketDirectory: string,
  user = 'postgres',
): string {
  return shellLine(
    ...['runuser', '-u', user, '--', `${binaries}/psql`, '-XAtqw', '--set=ON_ERROR_STOP=1'],
    ...(socketDirectory === '' ? [] : [`--host=${socketDirectory}`]),
    ...[`--port=${port}`, '--dbname=postgres'],
  );
}

export async function querySource(
  node: RecipeNode,
  psql: string,
): Promise<Result<SourceServer, string>> {
  const output = await runScript(node, psql, { input: QUERY });
  if (!output.ok)
    return fail(
      `${output.fault}\n  The user postgres must be able to log in locally; add "local all postgres peer" to the top of pg_hba.conf and reload the server`,
    );
  const contents = await queryDatabaseContents(node, psql);
  if (!contents.ok) return contents;
  const { first, all } = parseProbeOutput(output.value);
  const settings = all('setting').map((line) => {
    const [name = '', ...value] = line.split(' ');
    return [name, value.join(' ')] as const;
  });
  return ok({
    settings: Object.fromEntries(settings),
    alteredSettings: all('altered'),
    storedPassword: first('password'),
    sizeBytes: Number(first('size')),
    files: all('file'),
    tablespaces: all('tablespace'),
    contents: contents.value,
  });
}

type CopyRequirements = {
  readonly server: SourceServer;
  /** The directories that will be copied, whose files the other node does not need to have. */
  readonly copied: readonly string[];
  /** Whether the other node already has a standby of this database, and therefore its tablespaces. */
  readonly hasStandby: boolean;
};

/** Returns an error for everything that would prevent a copy of the database from starting on `node`. */
export async function checkCopyRequirements(
  node: RecipeNode,
  { server, copied, hasStandby }: CopyRequirements,
): Promise<readonly string[]> {
  const files = server.files.filter((file) => !copied.some((path) => file.startsWith(`${path}/`)));
  const output = await probeNode(node, FIND_MISSING, [
    ...files.map((file) => `file:${file}`),
    ...(hasStandby ? [] : server.tablespaces.map((path) => `tablespace:${path}`)),
  ]);
  if (!output.ok) return [output.fault];
  return [
    ...output.value.all('lacks').map((item) => `${node.name}: ${describeMissing(item)}`),
    ...(await checkModules(node, server.contents)),
  ];
}

function describeMissing(item: string): string {
  const value = item.slice(item.indexOf(':') + 1);
  if (item.startsWith('file:'))
    return `the configuration needs ${value}; create the file and make it readable for postgres`;
  return `the tablespace ${value} must be an empty directory that belongs to postgres`;
}
