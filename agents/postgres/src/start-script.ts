/**
 * The shell script that starts the server. The server always starts as a standby and becomes a primary only through
 * promotion.
 */
import { POSTGRES_RECOVERY_SETTINGS } from './control.ts';
import { postgresServerAt } from './facts.ts';
import { postgresMarks } from './marks.ts';
import { postgresConnection, quotePostgresText } from './query.ts';
import { initialStandbyNames } from './strict.ts';
import { type PostgresWorld, quoteShellWord, shellLine } from './world.ts';

export type PostgresFollowing = {
  /** The values of primary_conninfo and primary_slot_name; a slot that the operator has configured is kept. */
  readonly connection: string;
  readonly slot: string;
};

/** A dead server's lock files block a new start until its parent has reaped the process. */
const START_ATTEMPTS = 10;
/** The last line of the job's output if the server exited; the server's log has the cause. */
export const POSTGRES_START_FAILED = 'the server did not start';
const PASSWORD_LINE = String.raw`printf '%s\n' "$PGPASSWORD" | sed 's/[\\:]/\\&/g; s/^/*:*:*:*:/'`;

/** The timeouts apply to this connection only, not to backups or logical replication. */
export function postgresUpstreamConnection(world: PostgresWorld, node: string): string {
  const { user, password, isSynchronous, replicationTimeoutMs, maxLagMs } = world.settings;
  const timeoutMs = isSynchronous ? replicationTimeoutMs : Math.max(replicationTimeoutMs, maxLagMs);
  return postgresConnection({
    ...{ ...postgresServerAt(world, node), user },
    ...(password === undefined ? {} : { passfile: postgresMarks(world).passwords }),
    application_name: world.node,
    // Slot synchronization logs in to this database.
    dbname: 'postgres',
    options: `-c wal_sender_timeout=${timeoutMs}`,
    tcp_user_timeout: timeoutMs,
  });
}

/** The start of a command line for `postgres` that reads this server's configuration. */
export function postgresCommand(
  { settings: { binaries, data, configFile } }: Pick<PostgresWorld, 'settings'>,
  ...first: readonly string[]
): readonly string[] {
  const configuration = configFile === undefined ? [] : ['-c', `config_file=${configFile}`];
  return [`${binaries}/postgres`, ...first, '-D', data, ...configuration];
}

/** Defines the shell function `setting NAME`, which prints a configured value. */
export function postgresSettingFunction(world: Pick<PostgresWorld, 'settings'>): string {
  return `setting() { ${shellLine(postgresCommand(world))} -C "$1"; }`;
}

/** postgresql.auto.conf may come from another node, so the settings for replication are written again. */
export function preparePostgresLines(
  world: PostgresWorld,
  { connection, slot }: PostgresFollowing,
): readonly string[] {
  const { data, password } = world.settings;
  const { passwords, walDirectory } = postgresMarks(world);
  const own = [
    `primary_conninfo = ${quotePostgresText(connection).replaceAll('\\', '\\\\')}`,
    `synchronous_standby_names = '${initialStandbyNames(world)}'`,
    "wal_receiver_status_interval = '1s'",
  ];
  const replaced = `^ *((primary_conninfo|synchronous_standby_names|wal_receiver_status_interval) *=|primary_slot_name *= *'(holdfast_|'))`;
  return [
    postgresSettingFunction(world),
    `cd ${quoteShellWord(data)}`,
    'umask 077',
    ...(password === undefined ? [] : [`${PASSWORD_LINE} >${quoteShellWord(passwords)}`]),
    `if [ -L pg_wal ]; then readlink -f pg_wal >${quoteShellWord(walDirectory)}; else ${shellLine(['rm', '-f', walDirectory])}; fi`,
    'touch standby.signal postgresql.auto.conf',
    `${shellLine(['sed', '-E', `/${replaced}/d`, 'postgresql.auto.conf'])} >postgresql.auto.conf.new`,
    `printf '%s\\n' ${own.map(quoteShellWord).join(' ')} >>postgresql.auto.conf.new`,
    'case $(setting primary_slot_name) in ""|holdfast_*)',
    `echo "primary_slot_name = '${slot}'" >>postgresql.auto.conf.new`,
    'esac',
    'sync standby.signal postgresql.auto.conf.new',
    'mv postgresql.auto.conf.new postgresql.auto.conf',
    'sync .',
    'cd /',
  ];
}

/** The script exits when the server accepts connections, or when it has been recovering for a second. */
export function startPostgresLines(world: PostgresWorld): readonly string[] {
  const { data, binaries, logFile, isSynchronous } = world.settings;
  const pgCtl = `${binaries}/pg_ctl`;
  const start = [pgCtl, 'start', '--silent', '--wait', '--timeout=1', `--pgdata=${data}`];
  const raised = Object.keys(POSTGRES_RECOVERY_SETTINGS).join('|');
  return [
    postgresSettingFunction(world),
    `options=${quoteShellWord(fixedOptions(world))}`,
    `version=$(cat ${quoteShellWord(`${data}/PG_VERSION`)})`,
    '[ "$version" -ge 16 ] || options="$options -c promote_trigger_file="',
    '[ "$version" -lt 17 ] || options="$options -c allow_alter_system=on"',
    // Debian's pg_ctlcluster creates this directory below /run.
    '[ "$version" -ge 15 ] || case $(setting stats_temp_directory) in /*) mkdir -p "$(setting stats_temp_directory)" || :; esac',
    ...(isSynchronous ? SYNCHRONOUS_COMMIT_LINES : []),
    `for attempt in $(seq ${START_ATTEMPTS}); do`,
    ...raisedSettingsLines(world),
    `if ${shellLine([...start, `--log=${logFile}`])} --options="$options$raised" || ${shellLine([pgCtl, 'status', `--pgdata=${data}`])}; then`,
    // `pg_ctl restart` reuses the options in this file, and would keep the raised values forever.
    `${shellLine(['sed', '-i', '-E', `s/ "-c" "(${raised})=[0-9]+"//g`, `${data}/postmaster.opts`])} || :`,
    'exit 0',
    'fi',
    'sleep 0.5',
    'done',
    `echo ${POSTGRES_START_FAILED}`,
    'exit 1',
  ];
}

/** The setting is passed on the command line, so that neither a configuration file nor ALTER SYSTEM can weaken it. */
const SYNCHRONOUS_COMMIT_LINES = [
  'commit=$(setting synchronous_commit)',
  '[ "$commit" = remote_apply ] || commit=on',
  'options="$options -c synchronous_commit=$commit"',
];

function fixedOptions({ node, settings: { port, configFile } }: PostgresWorld): string {
  const options = [
    ...[`port=${port}`, `cluster_name=${node}`, 'hot_standby=on', 'wal_log_hints=on'],
    // The cluster decides how to recover from a crash, so the server must not restart by itself.
    ...['restart_after_crash=off', 'wal_retrieve_retry_interval=500ms'],
    // A setting left over from a restore would make the standby stop replaying, or promote itself.
    ...['recovery_target_timeline=latest', 'recovery_min_apply_delay=0'],
    ...['', '_lsn', '_name', '_time', '_xid'].map((suffix) => `recovery_target${suffix}=`),
    ...(configFile === undefined ? [] : [`config_file=${configFile}`]),
  ];
  return options.map((option) => `-c ${quoteShellWord(option)}`).join(' ');
}

/** A standby does not start, or pauses replay, if one of these settings is lower than on the primary. */
function raisedSettingsLines({ settings: { data, binaries } }: PostgresWorld): readonly string[] {
  const pairs = Object.entries(POSTGRES_RECOVERY_SETTINGS).map((pair) => pair.join(':'));
  return [
    'raised=',
    `control=$(LC_ALL=C ${shellLine([`${binaries}/pg_controldata`, data])})`,
    `for pair in ${pairs.join(' ')}; do`,
    'needed=${control#*"${pair#*:} setting:"}',
    'set -- $needed',
    'configured=$(setting "${pair%:*}")',
    '[ "$1" -le "$configured" ] || raised="$raised -c ${pair%:*}=$1"',
    'done',
  ];
}
