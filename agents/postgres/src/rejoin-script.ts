/**
 * The shell script that makes this node's data a copy of the primary's. A power cut may interrupt it anywhere: the
 * old data is saved before the mark `incomplete` is on disk, and that mark is on disk before the data changes.
 */
import { dirname } from 'node:path';
import { postgresMarks } from './marks.ts';
import { postgresCommand, postgresSettingFunction } from './start-script.ts';
import { type PostgresWorld, quoteShellWord, shellLine } from './world.ts';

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
};

export const UNCONFIRMED_SUFFIX = '-unconfirmed';
const UNCONFIRMED_COPY_KB_MAX = 4 * 1024 * 1024;

type Settings = Pick<PostgresWorld, 'settings'>;

export function rejoinPostgresLines(
  world: Settings,
  { source, method, save, keepsConfiguration }: PostgresRejoin,
): readonly string[] {
  const { data, binaries } = world.settings;
  const { incomplete, alone, walDirectory, configuration } = postgresMarks(world);
  const variables = { data, binaries, source, incomplete, walfile: walDirectory, configuration };
  return [
    ...Object.entries(variables).map(([name, value]) => `${name}=${quoteShellWord(value)}`),
    `parent=${quoteShellWord(dirname(data))}`,
    postgresSettingFunction(world),
    'mark_incomplete() { touch "$incomplete"; sync "$incomplete" "$parent"; }',
    COPY_FUNCTION,
    FIND_WAL_DIRECTORY,
    ...(save === undefined ? [] : saveLines(world, save)),
    ...(keepsConfiguration ? [KEEP_CONFIGURATION] : []),
    ...(method === 'copy' ? ['copy'] : rewindLines(world)),
    RESTORE_CONFIGURATION,
    'touch "$data/standby.signal"',
    'sync "$data"',
    shellLine(['rm', '-f', alone]),
    'rm -f "$incomplete"',
    'sync "$parent"',
    'rm -rf "$configuration"',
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
    'mark_incomplete',
    'rm -f "$data/standby.signal" "$data/recovery.signal"',
    `LC_ALL=C "$binaries/pg_controldata" "$data" | grep -q 'state: *shut down' || ${shellLine([...recover, 'template1'])} </dev/null || :`,
    'rewound=yes',
    '"$binaries/pg_rewind" --no-ensure-shutdown --target-pgdata="$data" --source-server="$source" || rewound=',
    'if [ -z "$rewound" ]; then copy; fi',
  ];
}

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

/**
 * Addresses, certificates and memory settings are specific to each node, but a new copy would overwrite them with the
 * primary's.
 */
const KEEP_CONFIGURATION = `if [ ! -e "$incomplete" ] && [ -e "$data/PG_VERSION" ]; then
  rm -rf "$configuration"
  mkdir -m 700 "$configuration"
  for file in "$data"/*.conf "$data"/conf.d "$data"/*.crt "$data"/*.key "$data"/*.pem "$data"/*.crl; do
    if [ -e "$file" ]; then cp -a "$file" "$configuration"; fi
  done
  find "$configuration" ! -type l -exec sync {} +
fi`;

const RESTORE_CONFIGURATION = `for file in "$configuration"/*; do
  if [ -e "$file" ]; then
    rm -rf "$data/\${file##*/}"
    cp -a "$file" "$data"
    find "$data/\${file##*/}" ! -type l -exec sync {} +
  fi
done`;

/**
 * Copies the data directory $1 to $2, and the targets of its symbolic links to $3. The targets must be copied because
 * pg_rewind modifies the originals, as would a server started on the copy.
 */
const SAVE_DATA = `cp -a --reflink=auto "$1/." "$2"
cd "$1"
for link in pg_wal pg_tblspc/*; do
  if [ -L "$link" ]; then
    mkdir -p "$3/\${link%/*}"
    cp -a -T --reflink=auto "$(readlink -f "$link")" "$3/$link"
    ln -sfn "$3/$link" "$2/$link"
  fi
done`;

function saveLines(world: Settings, { directory, unconfirmedFrom }: PostgresSave): string[] {
  const { data } = world.settings;
  const [part, linked] = [`${directory}/data.part`, `${directory}/linked`];
  const discard = shellLine(['rm', '-rf', part, linked]);
  const copy = [
    shellLine(['sh', '-e', '-c', SAVE_DATA, 'save', data, part, linked]),
    shellLine(['sync', '--file-system', part]),
    shellLine(['mv', part, `${directory}/data`]),
  ].join(' && ');
  const create = shellLine(['mkdir', '-p', directory]);
  if (unconfirmedFrom === undefined) {
    const noSpace = `there is no space to save the data that exists only on this node: free space in ${directory}, or set keep_diverged=false to discard it`;
    return [
      `${discard} ${quoteShellWord(`${directory}/data`)}`,
      create,
      `${copy} || { ${discard}; ${shellLine(['echo', noSpace])}; exit 1; }`,
    ];
  }
  const wal = quoteShellWord(`${directory}/pg_wal`);
  return [
    `rm -rf ${quoteShellWord(postgresMarks(world).saved)}/*${UNCONFIRMED_SUFFIX}`,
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

/**
 * Tablespaces use the same paths as on the primary, and pg_wal keeps its path on this node. Each is copied into a
 * subdirectory of the directory that it replaces, on the same disk. The data directory is handled in the same way if
 * it is a link or a mount point. The old data is kept until the copy is complete. The temporary names next to the
 * data directory contain `holdfast`, because administrators use names such as `main.old` for their own backups.
 */
const COPY_FUNCTION = `replace_content() {
  find "$1/" -mindepth 1 -maxdepth 1 ! -name holdfast-copy ! -name lost+found -exec rm -rf {} +
  find "$1/holdfast-copy" -mindepth 1 -maxdepth 1 -exec mv -t "$1" {} +
  rmdir "$1/holdfast-copy"
  sync "$1/"
}
copy() {
  fresh=$data.holdfast-copy
  if [ -L "$data" ] || mountpoint -q "$data"; then fresh=$data/holdfast-copy; fi
  rm -rf "$fresh" "$data.holdfast-old"
  places=$("$binaries/psql" --no-psqlrc --tuples-only --no-align --no-password --dbname="$source" --command="
    select place from pg_tablespace, pg_tablespace_location(oid) place where place like '/%'")
  set -- --dbname="$source" --pgdata="$fresh" --wal-method=stream --checkpoint=fast --no-password
  if [ -n "$wal" ]; then
    rm -rf "$wal/holdfast-copy"
    set -- "$@" --waldir="$wal/holdfast-copy"
  fi
  while IFS= read -r place; do
    if [ -n "$place" ]; then
      mkdir -p "$place"
      rm -rf "$place/holdfast-copy"
      escaped=$(printf %s "$place" | sed 's/=/\\\\=/g')
      set -- "$@" --tablespace-mapping="$escaped=$escaped/holdfast-copy"
    fi
  done <<END
$places
END
  "$binaries/pg_basebackup" "$@"
  mark_incomplete
  for link in "$fresh"/pg_tblspc/*; do
    if [ -L "$link" ]; then
      copied=$(readlink "$link")
      place=\${copied%/holdfast-copy}
      for part in "$copied"/*; do
        rm -rf "$place/\${part##*/}"
        mv "$part" "$place"
      done
      rmdir "$copied"
      ln -sfn "$place" "$link"
      sync "$place" "$fresh/pg_tblspc"
    fi
  done
  if [ -n "$wal" ]; then
    replace_content "$wal"
    ln -sfn "$wal" "$fresh/pg_wal"
  fi
  if [ "$fresh" = "$data/holdfast-copy" ]; then
    replace_content "$data"
    chmod 700 "$data"
  else
    if [ -e "$data" ]; then mv "$data" "$data.holdfast-old"; fi
    mv "$fresh" "$data"
    rm -rf "$data.holdfast-old"
  fi
}`;
