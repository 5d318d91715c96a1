/** Finds the PostgreSQL installations and data directories of a node, without changing them. */
import {
  type DistributionFamily,
  fail,
  installAdvice,
  ok,
  postgresDirectories,
  RED_HAT_POSTGRES,
  type Result,
} from '@holdfast/base';
import {
  LIST_ADDRESSES,
  LIST_DISTRIBUTION,
  probedFamily,
  probeNode,
  type ProbeOutput,
  type RecipeNode,
} from '../../change/nodes.ts';

/** A data directory, which may also be empty or contain other files. */
export type PostgresInstance = {
  readonly node: string;
  readonly directory: string;
  readonly content: 'none' | 'files' | 'pristine-database' | 'database';
  readonly version: string;
  /** The database system identifier, which a primary shares with its standbys. */
  readonly system: string;
  readonly sizeBytes: number;
  readonly port: number | undefined;
  readonly socketDirectory: string;
  readonly isRunning: boolean;
  readonly isStandby: boolean;
  readonly isMountPoint: boolean;
  readonly isManagedByPatroni: boolean;
  /** The cluster name under Debian's tools, as `VERSION/NAME`, or an empty string. */
  readonly debianCluster: string;
  /** Whether Debian's start.conf starts the server at boot. */
  readonly isAutomatic: boolean;
  /** The systemd unit of this server, or an empty string. */
  readonly unit: string;
  readonly isUnitEnabled: boolean;
  readonly isUnitActive: boolean;
  /** The state of the parent directory, in which the agent keeps its own files. */
  readonly parent: 'writable' | 'read-only' | 'missing';
  readonly freeBytes: number;
};

export type PostgresHost = {
  readonly node: string;
  readonly family: DistributionFamily;
  /** The home directory of the user postgres. */
  readonly home: string;
  /** The program directory of each installed major version. */
  readonly binaries: ReadonlyMap<string, string>;
  readonly listeningPorts: readonly number[];
  readonly addresses: readonly string[];
  /** Whether the host has Debian's postgresql.service and log directory. */
  readonly hasDebianTools: boolean;
  readonly instances: readonly PostgresInstance[];
};

/**
 * `units` prints the name and the data directory of each unit that runs a single server, beginning with the enabled
 * ones. The directory may not be initialized yet. SUSE's unit reads it from a file.
 */
const UNITS = `units() (
  for path in /etc/systemd/system/*.wants/postgresql*.service /etc/systemd/system/postgresql*.service \\
    /usr/lib/systemd/system/postgresql*.service; do
    [ -e "$path" ] || continue
    unit=\${path##*/}
    data=$(systemctl show --property=Environment --value -- "$unit" 2>/dev/null | xargs -n 1 | sed -n 's/^PGDATA=//p')
    if [ -z "$data" ] && [ "$unit" = postgresql.service ] && [ -f /etc/sysconfig/postgresql ]; then
      data=$(. /etc/sysconfig/postgresql; echo "\${POSTGRES_DATADIR:-~postgres/data}")
      case $data in '~postgres/'*) data=~postgres/\${data#*/} ;; esac
    fi
    [ -z "$data" ] || echo "$unit \${data%/}"
  done
)`;

/** A server in a container is skipped, because its data directory is not visible under the same path. */
const LIST = `require runuser
getent passwd postgres | cut -d : -f 6 | emit home
${LIST_ADDRESSES}
${LIST_DISTRIBUTION}
${UNITS}
units | cut -d " " -f 2- | sort -u | emit directory
if has pg_lsclusters && can postgres -w /var/log/postgresql; then echo tools=debian; fi
[ -L ${RED_HAT_POSTGRES}/postgres ] || ${RED_HAT_POSTGRES}/postgres --version 2>/dev/null | emit unversioned
for bin in ${postgresDirectories('[0-9]*').join(' ')}; do [ ! -x "$bin/postgres" ] || echo "bin=$bin"; done
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | sed -n 's/^ *[0-9]*: [0-9A-F]*:\\([0-9A-F]*\\) [^ ]* 0A .*/listening=\\1/p'
for file in /etc/postgresql/*/*/postgresql.conf; do
  [ -f "$file" ] || continue
  cluster=\${file#/etc/postgresql/}; cluster=\${cluster%/*}
  directory=$(pg_conftool --short "\${cluster%/*}" "\${cluster#*/}" show data_directory) && echo "debian=$cluster $directory"
done
for file in /var/lib/pgsql/data/PG_VERSION /var/lib/pgsql/*/data/PG_VERSION; do [ ! -f "$file" ] || echo "directory=\${file%/*}"; done
for file in $(grep -lxE 'postgres|postmaster' /proc/[0-9]*/comm 2>/dev/null); do
  process=\${file%/*}; directory=$(readlink "$process/cwd")
  [ "$(head -n 1 "$directory/postmaster.pid" 2>/dev/null)" != "\${process#/proc/}" ] || echo "running=$directory"
done`;

/** Finds views, functions, roles and large objects, which have no file of their own. */
const FIND_FILELESS_OBJECTS = `select 'yes' from (select oid from pg_class union all select oid from pg_proc
  union all select oid from pg_roles union all select oid from pg_largeobject_metadata) o where oid >= 16384 limit 1`;

/** PostgreSQL gives the objects that users create an OID of 16384 or higher, and names their files after it. */
const INSPECT = `${UNITS}
real=$(readlink -m -- "$1"); echo "real=$real"
parent=$(dirname -- "$1")
if [ ! -d "$parent" ]; then echo parent=missing; elif can postgres -w "$parent"; then echo parent=writable; fi
existing=$1; until [ -e "$existing" ]; do existing=$(dirname -- "$existing"); done
df --block-size=1 --output=avail -- "$existing" | tail -n 1 | emit free
if [ -n "$2" ]; then
  pg_conftool --short "\${2%/*}" "\${2#*/}" show port | emit configured
  grep -qE '^[[:space:]]*(manual|disabled)' "/etc/postgresql/$2/start.conf" 2>/dev/null || echo automatic=yes
  unit=postgresql@\${2%/*}-\${2#*/}.service
else
  unit=$(units | while read -r name data; do [ "$(readlink -m -- "$data")" != "$real" ] || echo "$name"; done | head -n 1)
  [ -z "$unit" ] || { echo port=5432; cat -- "$1/postgresql.conf" "$1/postgresql.auto.conf" 2>/dev/null; } |
    sed -nE "s/^[[:space:]]*port[[:space:]=']+([0-9]+).*/\\1/Ip" | tail -n 1 | emit configured
fi
if [ -e "$1" ] && [ -n "$(ls -A -- "$1")" ]; then
  du --summarize --block-size=1 -- "$1/" 2>/dev/null | cut -f 1 | emit size
  echo files=yes
fi
if mountpoint -q -- "$1"; then echo mounted=yes; fi
if version=$(cat -- "$1/PG_VERSION" 2>/dev/null); then
  echo "version=$version"
  od -An -N8 -tu8 -- "$1/global/pg_control" | emit system
  find "$1/base/" "$1/pg_tblspc/" -mindepth 1 -maxdepth 2 -printf '%f\\n' | awk '$1 + 0 >= 16384 { print "used=yes"; exit }'
  [ ! -e "$1/standby.signal" ] || echo standby=yes
  [ ! -e "$1/patroni.dynamic.json" ] || echo patroni=yes
  pid=$(head -n 1 -- "$1/postmaster.pid" 2>/dev/null)
  if [ -n "$pid" ] && [ "/proc/$pid/cwd" -ef "$1" ]; then
    sed -n '4s/^/port=/p; 5s/^/socket=/p' "$1/postmaster.pid"
    runuser -u postgres -- psql -XAtw -h "$(sed -n 5p "$1/postmaster.pid")" -p "$(sed -n 4p "$1/postmaster.pid")" \\
      -c "${FIND_FILELESS_OBJECTS}" postgres 2>/dev/null | emit used
    unit=\${unit:-$(grep -o 'postgres[^/]*[.]service$' "/proc/$pid/cgroup" | head -n 1)}
  fi
fi
echo "unit=$unit"
[ -z "$unit" ] || ! systemctl is-active --quiet -- "$unit" 2>/dev/null || echo active=yes
[ -z "$unit" ] || systemctl is-enabled -- "$unit" 2>/dev/null | emit boot`;

export async function inspectPostgresHost(node: RecipeNode): Promise<Result<PostgresHost, string>> {
  const listed = await probeNode(node, LIST);
  if (!listed.ok) return listed;
  const { first, all } = listed.value;
  const [family, binaries] = [probedFamily(listed.value), readBinaries(listed.value)];
  if (first('home') === '' || binaries.size === 0)
    return fail(
      `${node.name}: the PostgreSQL server is not installed; ${installAdvice(family, 'postgresql')}`,
    );
  const candidates = [
    ...all('debian').map((line) => {
      const [cluster = '', ...path] = line.split(' ');
      return { cluster, directory: path.join(' ').replace(/\/+$/, '') };
    }),
    ...[...all('directory'), ...all('running')].map((directory) => ({ cluster: '', directory })),
  ];
  // The same directory may be found under several paths.
  const byRealPath = new Map<string, PostgresInstance>();
  for (const { cluster, directory } of candidates) {
    const output = await probeNode(node, INSPECT, [directory, cluster]);
    if (!output.ok) return output;
    const real = output.value.first('real');
    if (!byRealPath.has(real))
      byRealPath.set(real, readInstance({ node: node.name, directory, cluster }, output.value));
  }
  return ok({
    node: node.name,
    home: first('home'),
    family,
    binaries,
    listeningPorts: all('listening').map((hex) => Number.parseInt(hex, 16)),
    addresses: all('address'),
    hasDebianTools: first('tools') !== '',
    instances: [...byRealPath.values()],
  });
}

function readBinaries({ all }: ProbeOutput): PostgresHost['binaries'] {
  return new Map([
    ...all('unversioned').map((text) => [/\d+/.exec(text)?.[0] ?? '', RED_HAT_POSTGRES] as const),
    ...all('bin').map((path) => [/(\d+)\/bin$/.exec(path)?.[1] ?? '', path] as const),
  ]);
}

/** Returns the known instance in this directory, or else inspects the directory. */
export async function inspectDirectory(
  node: RecipeNode,
  host: Pick<PostgresHost, 'instances'>,
  directory: string,
): Promise<Result<PostgresInstance, string>> {
  const known = host.instances.find((each) => each.directory === directory);
  if (known !== undefined) return ok(known);
  const output = await probeNode(node, INSPECT, [directory, '']);
  if (!output.ok) return output;
  return ok(readInstance({ node: node.name, directory, cluster: '' }, output.value));
}

function readInstance(
  { node, directory, cluster }: { node: string; directory: string; cluster: string },
  output: ProbeOutput,
): PostgresInstance {
  const { first } = output;
  const port = first('port') || first('configured');
  const parent = first('parent');
  return {
    node,
    directory,
    content: readContent(output),
    version: first('version'),
    system: first('system'),
    sizeBytes: Number(first('size')),
    port: port === '' ? undefined : Number(port),
    socketDirectory: first('socket'),
    isRunning: first('port') !== '',
    isStandby: first('standby') !== '',
    isMountPoint: first('mounted') !== '',
    isManagedByPatroni: first('patroni') !== '',
    debianCluster: cluster,
    isAutomatic: first('automatic') !== '',
    unit: first('unit'),
    isUnitEnabled: first('boot') === 'enabled',
    isUnitActive: first('active') !== '',
    parent: parent === 'writable' || parent === 'missing' ? parent : 'read-only',
    freeBytes: Number(first('free')),
  };
}

function readContent({ first }: ProbeOutput): PostgresInstance['content'] {
  if (first('version') === '') return first('files') === '' ? 'none' : 'files';
  return first('used') === '' ? 'pristine-database' : 'database';
}
