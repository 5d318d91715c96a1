/**
 * The shell script that makes this node's data a copy of the primary's. A power cut may interrupt it anywhere: the
 * old data is saved before the mark `incomplete` is on disk, and that mark is on disk before the data changes.
 */
import { dirname } from 'node:path';
import { quoteShellWord, shellLine } from '@holdfast/base';
import { COPY_FUNCTIONS, OWNERSHIP_FUNCTIONS } from './copy-script.ts';
import { postgresMarks } from './marks.ts';
import {
  postgresCommand,
  postgresSettingFunction,
  signalFileLine,
} from '../server/start-script.ts';
import type { PostgresWorld } from '../world.ts';

export type PostgresSave = {
  readonly directory: string;
  /**
   * The name of the first WAL segment after the fork. Set only if no commit is known to have been acknowledged.
   * Only the newest such save is kept, and only its WAL if a whole copy would take too much space or time.
   */
  readonly unconfirmedFrom?: string;
};

export type PostgresRejoin = {
  /** The connection to the primary. */
  readonly source: string;
  readonly method: 'copy' | 'rewind';
  readonly save: PostgresSave | undefined;
  /** False if the old data belongs to a different database, whose configuration would not suit the new copy. */
  readonly keepsConfiguration: boolean;
  /** The ID of the adoption that requires this copy. */
  readonly replacement?: string | undefined;
};

export const UNCONFIRMED_SUFFIX = '-unconfirmed';
export const BLANK_SUFFIX = '-blank';
/** An exit code that cp does not use. */
const COPY_DIFFERS = 3;
const UNCONFIRMED_COPY_KB_MAX = 4 * 1024 * 1024;

type Settings = Pick<PostgresWorld, 'settings'>;

export function rejoinPostgresLines(
  world: Settings,
  { source, method, save, keepsConfiguration, replacement }: PostgresRejoin,
): readonly string[] {
  const { data, binaries } = world.settings;
  const { incomplete, alone, walDirectory, kept, saved, replaced } = postgresMarks(world);
  const variables = { data, binaries, source, incomplete, walfile: walDirectory, kept, saved };
  return [
    ...Object.entries(variables).map(([name, value]) => `${name}=${quoteShellWord(value)}`),
    `parent=${quoteShellWord(dirname(data))}`,
    postgresSettingFunction(world),
    MARK_FUNCTIONS,
    OWNERSHIP_FUNCTIONS,
    COPY_FUNCTIONS,
    REFUSE_MOUNTS,
    FIND_WAL_DIRECTORY,
    REFUSE_INNER_LINKS,
    ...(save === undefined ? saveUnmarkedLines(world) : saveLines(world, save)),
    `keep_files() {\n${keepFilesLines(keepsConfiguration)}\n}`,
    ...(method === 'copy' ? ['copy'] : rewindLines(world)),
    RESTORE_FILES,
    signalFileLine('standby'),
    'sync "$data"',
    shellLine('rm', '-f', alone),
    ...(replacement === undefined
      ? []
      : [`echo ${replacement} >${quoteShellWord(replaced)}`, shellLine('sync', replaced)]),
    'rm -f "$incomplete"',
    'sync "$parent"',
    'rm -rf "$kept"',
  ];
}

/** The mark lists the directories that it applies to, by the inode and birth time of their PG_VERSION. */
const MARK_FUNCTIONS = `identify() { stat -c '%i %W' "$1/PG_VERSION" 2>/dev/null || :; }
mark_incomplete() {
  keep_files
  { identify "$data"; identify "\${fresh:-$data}"; } >>"$incomplete"
  sync "$incomplete" "$parent"
  rm -f "$data/recovery.signal"
}`;

/** An administrator may have put another database in place after a copy was interrupted. */
function saveUnmarkedLines(world: Settings): readonly string[] {
  return [
    'if [ -s "$incomplete" ] && [ -e "$data/PG_VERSION" ] && ! grep -qxF "$(identify "$data")" "$incomplete"; then',
    ...saveLines(world, { directory: `${postgresMarks(world).saved}/database-unknown` }),
    'fi',
  ];
}

function rewindLines(world: Settings): readonly string[] {
  // By default, pg_rewind runs crash recovery without these settings. The recovery would reset wal_log_hints in the
  // control file, after which pg_rewind refuses to run unless checksums are enabled. The recovery's checkpoint would
  // also remove WAL that pg_rewind needs.
  const settings = ['wal_log_hints=on', 'wal_keep_size=1000GB', 'archive_mode=off'];
  const recover = [...postgresCommand(world, '--single'), ...settings.flatMap((s) => ['-c', s])];
  return [
    // Until the new primary's first checkpoint, pg_rewind sees the timeline that the primary had before its promotion.
    // If the primary is unreachable, the job exits here and this node's data remains usable.
    '"$binaries/psql" --no-psqlrc --quiet --no-password --dbname="$source" --command=checkpoint',
    ARCHIVE_PENDING_WAL,
    // pg_rewind deletes every file that the primary lacks, even on a WAL disk or beside a tablespace.
    'rewound=',
    'if ! shares_directories; then',
    'mark_incomplete',
    'rm -f "$data/standby.signal"',
    `LC_ALL=C "$binaries/pg_controldata" "$data" | grep -q 'state: *shut down' || ${shellLine(...recover, 'template1')} </dev/null || :`,
    'rewound=yes',
    '"$binaries/pg_rewind" --no-ensure-shutdown --target-pgdata="$data" --source-server="$source" || rewound=',
    'fi',
    `if [ -z "$rewound" ]; then copy; else\n${REMOVE_ABANDONED_WAL}\nfi`,
  ];
}

/**
 * pg_rewind can keep a segment of the timeline that it has undone. If that timeline is newer than the primary's, the
 * segment would make this node appear to be ahead, and its name would be used again after the next promotion.
 */
const REMOVE_ABANDONED_WAL = `timeline=$(LC_ALL=C "$binaries/pg_controldata" "$data" | sed -n 's/^Min recovery ending.*timeline: *//p')
ls "$data/pg_wal/" | grep -E '^[0-9A-F]{24}$' | while read -r name; do
  if [ "$timeline" -gt 0 ] && [ "$((0x\${name%????????????????}))" -gt "$timeline" ]; then
    rm -f "$data/pg_wal/$name" "$data/pg_wal/archive_status/$name".*
    sync "$data/pg_wal/"
  fi
done`;

/** The new primary does not archive what it received as a standby, so these segments would be a gap in backups. */
const ARCHIVE_PENDING_WAL = `for ready in "$data"/pg_wal/archive_status/*.ready; do
  [ -e "$ready" ] && [ "$(setting archive_mode)" != off ] || break
  name=$(basename "$ready" .ready)
  archive=$(setting archive_command | sed "s|%%|\\x01|g; s|%p|pg_wal/$name|g; s|%f|$name|g; s|\\x01|%|g")
  [ -n "$archive" ] && (cd "$data" && timeout 60 sh -c "$archive") || break
  mv "$ready" "\${ready%.ready}.done"
done`;

/** A dangling link means that the WAL disk is not mounted, so a copy would fill the wrong disk. */
const FIND_WAL_DIRECTORY = `wal=
if [ -L "$data/pg_wal" ]; then wal=$(readlink -m "$data/pg_wal")
elif [ ! -d "$data/pg_wal" ] && [ -s "$walfile" ]; then wal=$(cat "$walfile"); fi
if [ -n "$wal" ] && [ ! -d "$wal" ]; then
  echo "the WAL directory $wal does not exist: mount its disk, or create it"; exit 1
fi`;

/** Replacing the data would empty a filesystem that is mounted inside it. */
const REFUSE_MOUNTS = `if [ -d "$data" ]; then
  mounted=$(find "$data/" -xdev -type d ! -name pg_wal ! -name pg_stat_tmp -printf '%D %p\\n' 2>/dev/null | sed "/^$(stat -Lc %d "$data") /d; q")
  if [ -n "$mounted" ]; then
    echo "\${mounted#* } is a separate filesystem: mount it outside the data directory, and use a symbolic link"; exit 1
  fi
fi`;

/** The target of such a link would be put back with the kept files, which would mix old data with new. */
const REFUSE_INNER_LINKS = `if [ -n "$wal" ]; then refuse_if_inside "$wal"; fi
for link in "$data"/pg_tblspc/*; do
  if [ -L "$link" ]; then refuse_if_inside "$link"; fi
done`;

const DATABASE_FILES = [
  'PG_VERSION|base|global|pg_commit_ts|pg_dynshmem|pg_logical|pg_multixact|pg_notify|pg_replslot|pg_serial',
  'pg_snapshots|pg_stat|pg_stat_tmp|pg_subtrans|pg_tblspc|pg_twophase|pg_wal|pg_xact|postmaster.pid|postmaster.opts',
  'standby.signal|recovery.signal|promote|backup_label|backup_label.old|backup_manifest|tablespace_map',
  'tablespace_map.old|current_logfiles|lost+found|holdfast-copy',
].join('|');
const CONFIGURATION_FILES = '*.conf|conf.d|*.crt|*.key|*.pem|*.crl';

/**
 * Keeps everything in the data directory that is not part of the database, such as this node's configuration,
 * certificates, logs and dumps. A rewind or a new copy would delete these files, or overwrite them with the primary's.
 * This runs just before the data changes, because the files may be edited during a long base backup.
 */
function keepFilesLines(keepsConfiguration: boolean): string {
  const skipped = keepsConfiguration ? DATABASE_FILES : `${DATABASE_FILES}|${CONFIGURATION_FILES}`;
  return `if [ ! -e "$incomplete" ]; then
  rm -rf "$kept"
  mkdir -m 700 "$kept"
  if [ -z "$wal" ] && [ -d "$data/pg_wal" ] && [ -n "$(find_wal "$data/pg_wal" !)" ]; then
    make_aside "$data"
    find_wal "$data/pg_wal" ! -exec mv -t "$aside" {} +
  fi
  for file in "$data"/* "$data"/.[!.]*; do
    case \${file##*/} in ${skipped}) continue ;; esac
    if [ -e "$file" ] || [ -L "$file" ]; then cp -a --reflink=auto "$file" "$kept"; fi
  done
  find "$kept" -type f,d -exec sync {} +
elif [ ! -e "$kept" ] && [ -e "$data.config/postgresql.auto.conf" ]; then
  # Version 0.3.0 was interrupted.
  cp -a "$data.config" "$kept"
fi`;
}

const RESTORE_FILES = `for file in "$kept"/* "$kept"/.[!.]*; do
  if [ -e "$file" ] || [ -L "$file" ]; then
    rm -rf "$data/\${file##*/}"
    cp -a --reflink=auto "$file" "$data"
    find "$data/\${file##*/}" -type f,d -exec sync {} +
  fi
done`;

/**
 * Copies the data directory $1 to $2, and the targets of its symbolic links to $3. The targets must be copied because
 * pg_rewind modifies the originals, as would a server started on the copy. Each copy is read back.
 */
const SAVE_DATA = `sums() (cd "$1" && files=$(find . -type f -exec cksum {} +) && printf '%s\\n' "$files" | sort | cksum)
copy() {
  cp -a --reflink=auto "$1/." "$2"
  original=$(sums "$1") && saved=$(sums "$2") && [ "$original" = "$saved" ] ||
    { echo "the saved copy of $1 differs or cannot be read; check the disk"; exit ${COPY_DIFFERS}; }
}
copy "$1" "$2"
cd "$1"
for link in pg_wal pg_tblspc/*; do
  if [ -L "$link" ]; then
    mkdir -p "$3/\${link%/*}"
    copy "$(readlink -f "$link")" "$3/$link"
    rm "$2/$link"
    ln -sr "$3/$link" "$2/$link"
  fi
done`;

function saveLines(world: Settings, { directory, unconfirmedFrom }: PostgresSave): string[] {
  const { data } = world.settings;
  const [part, linked] = [`${directory}/data.part`, `${directory}/linked`];
  const discard = shellLine('rm', '-rf', part, linked);
  const copy = [
    shellLine('sh', '-e', '-c', SAVE_DATA, 'save', data, part, linked),
    shellLine('sync', '--file-system', part),
    shellLine('mv', part, `${directory}/data`),
  ].join(' && ');
  const create = shellLine('mkdir', '-p', directory);
  if (unconfirmedFrom === undefined) {
    const noSpace = `there is no space to save the data that exists only on this node: free space in ${directory}, or set keep_diverged=false to discard it`;
    return [
      // The name is taken either by an earlier attempt to save the same data, or by a save that must be kept.
      `earlier=${quoteShellWord(directory)}`,
      'if [ -e "$earlier/data" ] && ! cmp -s "$earlier/data/global/pg_control" "$data/global/pg_control"; then',
      'mv -T "$earlier" "$(mktemp -d "$earlier-XXXXXX")"',
      'fi',
      'if [ ! -e "$earlier/data" ]; then',
      discard,
      create,
      `${copy} || { [ $? = ${COPY_DIFFERS} ] || ${shellLine('echo', noSpace)}; ${discard}; exit 1; }`,
      'fi',
    ];
  }
  const wal = quoteShellWord(`${directory}/pg_wal`);
  return [
    `[ ! -d "$saved" ] || find "$saved/" -maxdepth 1 -regex '.*/[0-9]+-[0-9A-F]+-[0-9A-F]+${UNCONFIRMED_SUFFIX}' -exec rm -rf {} +`,
    create,
    'size=$(du -skL "$data" | cut -f 1)',
    `free=$(df -Pk "$parent" | { read -r _; read -r _ _ _ available _; echo "$available"; })`,
    `[ "$size" -le ${UNCONFIRMED_COPY_KB_MAX} ] && [ "$size" -le $((free / 3)) ] && ${copy} || {`,
    discard,
    `mkdir ${wal} && ls "$data/pg_wal" | grep -E '^[0-9A-F]+$' |`,
    `while read -r name; do [ "$name" '<' "${unconfirmedFrom}" ] || echo "$name"; done | head -n 64 |`,
    `while read -r name; do cp "$data/pg_wal/$name" ${wal} && sync ${wal}/"$name" || { rm -f ${wal}/"$name"; break; }; done || :`,
    '}',
  ];
}
