/** The shell scripts that start the server: as a standby, as a primary, or to recover a restored backup. */
import { quoteShellWord, shellLine, POSTGRES_RECOVERY_SETTINGS } from '@holdfast/base';
import { WITHOUT_ARCHIVE_LINES } from '../replication/archive.ts';
import { postgresServerAt } from './facts.ts';
import { postgresMarks } from '../data/marks.ts';
import { formatPostgresSetting, postgresConnection, postgresIncludeLines } from './query.ts';
import { initialStandbyNames } from '../replication/strict.ts';
import type { PostgresWorld } from '../world.ts';

export type PostgresFollowing = {
  /** The values of primary_conninfo and primary_slot_name; a slot that the operator has configured is kept. */
  readonly connection: string;
  readonly slot: string;
  /** The primary, if the data is known to follow it without a divergence. See the mark `followed`. */
  readonly checked?: string | undefined;
  /** The value of synchronous_standby_names. */
  readonly standbyNames?: string;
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
  return `setting() { ${shellLine(...postgresCommand(world))} -C "$1"; }`;
}

/** Creates a signal file in `$data`. One that belongs to root is replaced, because backups could not read it. */
export function signalFileLine(kind: 'standby' | 'recovery'): string {
  const file = `"$data"/${kind}.signal`;
  return `[ -w ${file} ] || { touch ${file}.new; mv -f ${file}.new ${file}; }`;
}

/** Writes the agent's settings, and removes them from postgresql.auto.conf, which would override them. */
function preparePostgresLines(
  world: PostgresWorld,
  { connection, slot, checked, standbyNames = initialStandbyNames(world) }: PostgresFollowing,
): readonly string[] {
  const { data, password } = world.settings;
  const { passwords, walDirectory, settings, shutdown } = postgresMarks(world);
  const own = [
    ...postgresIncludeLines(world),
    formatPostgresSetting('primary_conninfo', connection),
    formatPostgresSetting('synchronous_standby_names', standbyNames),
    "wal_receiver_status_interval = '1s'",
  ];
  const replaced = `^ *((primary_conninfo|synchronous_standby_names|wal_receiver_status_interval) *=|primary_slot_name *= *'(holdfast_|'))`;
  return [
    postgresSettingFunction(world),
    `cd ${quoteShellWord(data)}`,
    'umask 077',
    ...(password === undefined ? [] : [`${PASSWORD_LINE} >${quoteShellWord(passwords)}`]),
    `if [ -L pg_wal ]; then readlink -f pg_wal >${quoteShellWord(walDirectory)}; else ${shellLine('rm', '-f', walDirectory)}; fi`,
    `own=${quoteShellWord(settings)}`,
    // A power loss can leave the agent's temporary files behind while they still belong to root.
    'rm -f "$own.new" postgresql.auto.conf.new pg_wal/????????.history.new',
    'touch "$own" postgresql.auto.conf',
    `${shellLine('sed', '-E', `/${replaced}/Id`, 'postgresql.auto.conf')} >postgresql.auto.conf.new`,
    `printf '%s\\n' ${shellLine(...own)} >"$own.new"`,
    `${shellLine('sed', '-E', `/^include|${replaced}/d`)} "$own" >>"$own.new"`,
    'case $(setting primary_slot_name) in ""|holdfast_*)',
    `echo "primary_slot_name = '${slot}'" >>"$own.new"`,
    'esac',
    ...(checked === undefined ? [] : followedLines(world, checked)),
    'sync "$own.new" postgresql.auto.conf.new',
    'mv "$own.new" "$own"',
    'mv postgresql.auto.conf.new postgresql.auto.conf',
    shellLine('rm', '-f', shutdown),
    'sync . "${own%/*}/"',
    'cd /',
  ];
}

function followedLines(world: PostgresWorld, node: string): readonly string[] {
  return [
    `followed=${quoteShellWord(postgresMarks(world).followed)}`,
    'rm -f "$followed.new"',
    `printf %s ${quoteShellWord(node)} >"$followed.new"`,
    'sync "$followed.new"',
    'mv -f "$followed.new" "$followed"',
  ];
}

/** A setting left over from a restore would make a standby stop replaying, or promote itself. */
const NO_TARGET = ['', '_lsn', '_name', '_time', '_xid']
  .map((suffix) => `-c recovery_target${suffix}=`)
  .join(' ');
const NO_UPSTREAM = { connection: '', slot: '' } as const;

export function standbyPostgresLines(
  world: PostgresWorld,
  following: PostgresFollowing,
  archiveLines: readonly string[] = WITHOUT_ARCHIVE_LINES,
): readonly string[] {
  return [
    ...preparePostgresLines(world, following),
    ...startPostgresLines(world, [
      signalFileLine('standby'),
      'sync "$data"',
      `options="$options ${NO_TARGET} -c recovery_min_apply_delay=0"`,
      ...archiveLines,
    ]),
  ];
}

/** Commits wait for a standby that does not exist, until the promotion has been recorded. */
export function resumePostgresLines(world: PostgresWorld): readonly string[] {
  return [
    ...preparePostgresLines(world, { ...NO_UPSTREAM, standbyNames: 'holdfast_promotion' }),
    ...startPostgresLines(world, ['rm -f "$data/standby.signal"']),
  ];
}

/** Runs the recovery that recovery.signal requests, without accepting TCP connections, and stops the server. */
export function restorePostgresLines(world: PostgresWorld): readonly string[] {
  const pgCtl = `${quoteShellWord(`${world.settings.binaries}/pg_ctl`)} --pgdata="$data"`;
  const { incomplete, alone } = postgresMarks(world);
  return [
    shellLine('rm', '-f', incomplete, alone),
    ...preparePostgresLines(world, NO_UPSTREAM),
    // A backup of a standby contains standby.signal, which takes precedence over recovery.signal.
    ...startPostgresLines(
      world,
      [
        signalFileLine('recovery'),
        'rm -f "$data/standby.signal"',
        // With this name, the result counts as recovered outside the cluster if the adoption is withdrawn.
        'options="$options -c listen_addresses= -c cluster_name=holdfast-restore"',
      ],
      1,
    ),
    `until [ ! -e "$data/recovery.signal" ] && control | grep -q 'state: *in production'; do`,
    `${pgCtl} status >/dev/null`,
    'sleep 0.5',
    'done',
    `${pgCtl} stop --silent --mode=fast --timeout=600 || :`,
  ];
}

/**
 * These lines finish when the server accepts connections, or when it has been recovering for a second. `modeLines` run
 * before the start, and can add to `$options`.
 */
export function startPostgresLines(
  world: PostgresWorld,
  modeLines: readonly string[] = [],
  attempts = START_ATTEMPTS,
): readonly string[] {
  const { data, binaries, logFile, isSynchronous } = world.settings;
  const pgCtl = `${binaries}/pg_ctl`;
  const start = [pgCtl, 'start', '--silent', '--wait', '--timeout=1', `--pgdata=${data}`];
  const raised = Object.keys(POSTGRES_RECOVERY_SETTINGS).join('|');
  return [
    postgresSettingFunction(world),
    `data=${quoteShellWord(data)}`,
    `control() { LC_ALL=C ${shellLine(`${binaries}/pg_controldata`, data)}; }`,
    `options=${quoteShellWord(fixedOptions(world))}`,
    `version=$(cat ${quoteShellWord(`${data}/PG_VERSION`)})`,
    '[ "$version" -ge 16 ] || options="$options -c promote_trigger_file="',
    '[ "$version" -lt 17 ] || options="$options -c allow_alter_system=on"',
    // Debian's pg_ctlcluster creates this directory below /run.
    '[ "$version" -ge 15 ] || case $(setting stats_temp_directory) in /*) mkdir -p "$(setting stats_temp_directory)" || :; esac',
    ...(isSynchronous ? SYNCHRONOUS_COMMIT_LINES : []),
    ...modeLines,
    `for attempt in $(seq ${attempts}); do`,
    ...raisedSettingsLines(),
    `if ${shellLine(...start, `--log=${logFile}`)} --options="$options$raised" || ${shellLine(pgCtl, 'status', `--pgdata=${data}`)}; then`,
    // `pg_ctl restart` reuses the options in this file, and would keep the raised values forever.
    `${shellLine('sed', '-i', '-E', `s/ "-c" "(${raised})=[0-9]+"//g`, `${data}/postmaster.opts`)} || :`,
    'break',
    'fi',
    `[ "$attempt" -lt ${attempts} ] || { echo ${POSTGRES_START_FAILED}; exit 1; }`,
    'sleep 0.5',
    'done',
  ];
}

/** The setting is passed on the command line, so that neither a configuration file nor ALTER SYSTEM can weaken it. */
const SYNCHRONOUS_COMMIT_LINES = [
  'commit=$(setting synchronous_commit)',
  '[ "$commit" = remote_apply ] || commit=on',
  'options="$options -c synchronous_commit=$commit"',
];

function fixedOptions(world: PostgresWorld): string {
  const { node, settings } = world;
  const options = [
    ...[`port=${settings.port}`, `cluster_name=${node}`, 'hot_standby=on', 'wal_log_hints=on'],
    // The cluster decides how to recover from a crash, so the server must not restart by itself.
    ...['restart_after_crash=off', 'wal_retrieve_retry_interval=500ms'],
    `config_file=${postgresMarks(world).settings}`,
  ];
  return options.map((option) => `-c ${quoteShellWord(option)}`).join(' ');
}

/** A standby does not start, or pauses replay, if one of these settings is lower than on the primary. */
function raisedSettingsLines(): readonly string[] {
  const pairs = Object.entries(POSTGRES_RECOVERY_SETTINGS).map((pair) => pair.join(':'));
  return [
    'raised=',
    'control=$(control)',
    `for pair in ${pairs.join(' ')}; do`,
    // A primary needs the previous values only to restore its prepared transactions.
    '[ -e "$data/standby.signal" ] || [ -e "$data/recovery.signal" ] || [ -n "$(ls "$data/pg_twophase")" ] || break',
    'needed=${control#*"${pair#*:} setting:"}',
    'set -- $needed',
    'configured=$(setting "${pair%:*}")',
    '[ "$1" -le "$configured" ] || raised="$raised -c ${pair%:*}=$1"',
    'done',
  ];
}
