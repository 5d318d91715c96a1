/** Finds the extensions and libraries that the databases use, and the tables that replication does not copy. */
import { ok, type Result } from '@holdfast/base';
import { probeNode, type RecipeNode } from '../nodes.ts';

export type DatabaseContents = {
  /** Each item is `extension:VERSION/PATH` or `library:PATH`. The paths lack their suffix. */
  readonly modules: readonly string[];
  readonly unloggedTables: readonly string[];
  /** The databases to which the superuser cannot log in. */
  readonly unreadable: readonly string[];
};

const TABLES_SHOWN = 20;
const LIBRARY_SETTINGS = '(shared|session)_preload_libraries|archive_library';
const oneLine = (sql: string): string => `regexp_replace(${sql}, '[[:cntrl:]]', '?', 'g')`;
const directory = (name: string): string =>
  `(SELECT setting FROM pg_config WHERE name = '${name}')`;

/** A name is passed to psql as a URI, because it may contain any character. */
const DATABASES = String.raw`SET search_path = pg_catalog;
SELECT regexp_replace(encode(convert_to(datname, getdatabaseencoding()), 'hex'), '..', E'%\\&', 'g')
  || ' ' || ${oneLine('datname')} FROM pg_database WHERE datallowconn ORDER BY datname`;

const CONTENTS = `SET search_path = pg_catalog;
WITH lists (list, prefix) AS (
  SELECT substr(item, strpos(item, '=') + 1), CASE WHEN item ~ '^local' THEN 'plugins/' ELSE '' END
  FROM (SELECT name || '=' || setting FROM pg_settings UNION SELECT unnest(setconfig) FROM pg_db_role_setting) s (item)
  WHERE item ~ '^(${LIBRARY_SETTINGS}|local_preload_libraries)='
), libraries (name) AS (
  SELECT CASE WHEN item ~ '/' THEN '' ELSE prefix END || btrim(item, ' "')
  FROM lists, unnest(string_to_array(list, ',')) item
  UNION SELECT probin FROM pg_proc WHERE oid >= 16384 UNION SELECT plugin::text FROM pg_replication_slots
), lines (line) AS (
  SELECT 'module=library:' || CASE WHEN name ~ '^/' THEN '' ELSE ${directory('PKGLIBDIR')} || '/' END
    || regexp_replace(name, '^[$]libdir/|[.]so$', '', 'g') FROM libraries WHERE name <> ''
  UNION SELECT 'module=extension:' || extversion || ${directory('SHAREDIR')} || '/extension/' || extname FROM pg_extension
  UNION SELECT format('unlogged=%I.%s', current_database(), oid::regclass)
  FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'
) SELECT ${oneLine('line')} FROM lines ORDER BY 1`;

/** A package supports a version of an extension if it has a script that installs it, or updates to it or from it. */
const FIND_MISSING = `any() { for file; do [ ! -e "$file" ] || return 0; done; return 1; }
for item; do
  value=\${item#*:}; version=\${value%%/*}; path=/\${value#*/}
  case $item in
    library:*) any "$path.so" "$path" ;;
    extension:*) any "$path.control" && any "$path--$version.sql" "$path"--*--"$version.sql" "$path--$version"--*.sql \\
      "$path/\${path##*/}"*--"$version.sql" ;;
  esac || printf 'lacks=%s\\n' "$item"
done`;

/** `relocate` gives the place of a module in another installation. */
export async function queryDatabaseContents(
  node: RecipeNode,
  psql: string,
  relocate = (module: string): string => module,
): Promise<Result<DatabaseContents, string>> {
  const script = `databases=$(${psql} --command="$1") || exit
printf '%s\\n' "$databases" | while read -r encoded name; do
  ${psql} --dbname="postgresql:///$encoded" --command="$2" </dev/null || printf 'unreadable=%s\\n' "$name"
done`;
  const output = await probeNode(node, script, [DATABASES, CONTENTS]);
  if (!output.ok) return output;
  const { all } = output.value;
  const used = [...new Set(all('module').map(relocate))];
  // If the server itself works without a module in the standard directories, so does a copy of it.
  const absent = await probeNode(node, FIND_MISSING, used);
  if (!absent.ok) return absent;
  const modules = used.filter((item) => !absent.value.all('lacks').includes(item));
  return ok({ modules, unloggedTables: all('unlogged'), unreadable: all('unreadable') });
}

/** Returns an error for each extension or library that the node lacks. */
export async function checkModules(
  node: RecipeNode,
  { modules }: DatabaseContents,
): Promise<readonly string[]> {
  const output = await probeNode(node, FIND_MISSING, modules);
  if (!output.ok) return [output.fault];
  return output.value.all('lacks').map((item) => {
    const value = item.slice(item.indexOf(':') + 1);
    const parts = value.split('/');
    const what = item.startsWith('library:')
      ? `the library ${value}.so`
      : `version ${parts[0] ?? ''} of the extension ${parts.at(-1) ?? ''}`;
    return `${node.name}: the database needs ${what}; install the same package as on the other node`;
  });
}

export function contentWarnings({
  unloggedTables,
  unreadable,
}: DatabaseContents): readonly string[] {
  const hidden = unloggedTables.length - TABLES_SHOWN;
  const tables = `${unloggedTables.slice(0, TABLES_SHOWN).join(', ')}${hidden > 0 ? ` and ${hidden} more` : ''}`;
  return [
    ...(tables === ''
      ? []
      : [
          `unlogged tables are not replicated, and are empty after a failover or switchover: ${tables}; to replicate one, run ALTER TABLE NAME SET LOGGED`,
        ]),
    ...unreadable.map(
      (name) =>
        `postgres cannot log in to the database ${name}, so its extensions and unlogged tables were not checked`,
    ),
  ];
}
