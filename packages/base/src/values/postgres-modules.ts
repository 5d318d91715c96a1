/**
 * Finds the modules that PostgreSQL's databases need from their host, for both the recipe and the agent. A module is
 * `extension:VERSION/PATH`, `library:PATH` or `locale:NAME`. The paths lack their suffix.
 */
import { type DistributionFamily, localeAdvice } from './distribution.ts';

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
  UNION SELECT 'module=locale:' || unnest(ARRAY[datcollate, datctype]::text[]) COLLATE "C" FROM pg_database
  UNION SELECT 'module=locale:' || setting FROM pg_settings WHERE name ~ '^lc_' AND setting <> ''
  UNION SELECT format('unlogged=%I.%s', current_database(), oid::regclass)
  FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'
) SELECT ${oneLine('line')} FROM lines ORDER BY 1`;

/**
 * Prints `lacks=MODULE` for each argument that is not installed.
 * A package supports a version of an extension if it has a script that installs it, or updates to it or from it.
 */
export const FIND_MISSING_POSTGRES_MODULES = `any() { for file; do [ ! -e "$file" ] || return 0; done; return 1; }
for item; do
  value=\${item#*:}; version=\${value%%/*}; path=/\${value#*/}
  case $item in
    locale:*) [ -z "$(LC_ALL=$value locale 2>&1 >/dev/null)" ] ;;
    library:*) any "$path.so" "$path" ;;
    extension:*) any "$path.control" && any "$path--$version.sql" "$path"--*--"$version.sql" "$path--$version"--*.sql \\
      "$path/\${path##*/}"*--"$version.sql" ;;
  esac || printf 'lacks=%s\\n' "$item"
done`;

/** Returns a script and its arguments. It prints lines that begin with `module=`, `unlogged=` and `unreadable=`. */
export function postgresContentsScript(psql: string): [string, readonly string[]] {
  const script = `databases=$(${psql} --command="$1") || exit
printf '%s\\n' "$databases" | while read -r encoded name; do
  ${psql} --dbname="postgresql:///$encoded" --command="$2" </dev/null || printf 'unreadable=%s\\n' "$name"
done`;
  return [script, [DATABASES, CONTENTS]];
}

/** Returns the main file of an extension or library. */
export function postgresModuleFile(module: string): string | undefined {
  if (module.startsWith('locale:')) return undefined;
  return `${module.slice(module.indexOf('/'))}${module.startsWith('library:') ? '.so' : '.control'}`;
}

/** Returns the error for a node that lacks the module. */
export function describePostgresModule(module: string, family: DistributionFamily): string {
  const value = module.slice(module.indexOf(':') + 1);
  if (module.startsWith('locale:'))
    return `the database needs the locale ${value}; ${localeAdvice(family, value)}`;
  const parts = value.split('/');
  const what = module.startsWith('library:')
    ? `the library ${value}.so`
    : `version ${parts[0] ?? ''} of the extension ${parts.at(-1) ?? ''}`;
  return `the database needs ${what}; install the same package as on the other node`;
}
