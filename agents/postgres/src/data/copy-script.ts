/**
 * Shell functions that replace this node's data with a new base backup. They delete only files that PostgreSQL created
 * for the database that is being replaced, and the agent's temporary files, whose names contain `holdfast`.
 */

const WAL_NAMES = String.raw`[0-9A-F]{24}(\.partial|\.[0-9A-F]{8}\.backup)?|[0-9A-F]{8}\.history(\.ignored)?|archive_status|summaries|xlogtemp\.[0-9]+|RECOVERYXLOG|RECOVERYHISTORY`;

export const MOVED_SUFFIX = '-moved';

/**
 * Files on a WAL disk or in a tablespace belong to this database only if its data directory links to them. Otherwise
 * they may belong to a database that was moved away, and are set aside on the same disk.
 */
export const OWNERSHIP_FUNCTIONS = `find_wal() {
  directory=$1; negation=$2; shift 2
  find "$directory/" -regextype posix-extended -mindepth 1 -maxdepth 1 ! -name lost+found ! -name holdfast-copy \\
    $negation -regex '.*/(${WAL_NAMES})' "$@"
}
links_to() {
  for each in "$1/pg_wal" "$1"/pg_tblspc/*; do
    if [ -e "$1/PG_VERSION" ] && [ "$each" -ef "$2" ]; then return 0; fi
  done
  return 1
}
refuse_if_used() {
  for other in /proc/[0-9]*/cwd; do
    if [ -e "$other/postmaster.pid" ] && ! [ "$other" -ef "$data" ] && links_to "$other" "$1" &&
      { [ -z "$2" ] || [ "$(cat "$other/PG_VERSION")" = "$2" ]; }; then
      echo "$1 is used by the server in $(readlink "$other"): stop that server, or use another directory"; exit 1
    fi
  done
}
refuse_if_inside() {
  resolved=$(readlink -m "$1")
  case $resolved/ in "$(readlink -m "$data")"/*)
    echo "the tablespace or WAL directory $resolved is inside the data directory: move it outside on every node, and update its symbolic link"; exit 1
  esac
}
make_aside() {
  aside=$(mktemp -d "$1/holdfast-saved-XXXXXX")
  mkdir -p "$saved"
  ln -s "$aside" "$saved/\${aside##*-}${MOVED_SUFFIX}"
}
shares_directories() {
  if [ -n "$wal" ] && [ -n "$(find_wal "$wal" !)" ]; then return 0; fi
  for link in "$data"/pg_tblspc/*; do
    if [ -L "$link" ] && ls -A "$link/" | grep -qvxE "lost.found|PG_$(cat "$data/PG_VERSION")_[0-9]+"; then return 0; fi
  done
  return 1
}`;

/**
 * Tablespaces use the same paths as on the primary, and pg_wal keeps its path on this node. Each is copied into a
 * subdirectory of the directory that it replaces, on the same disk. The data directory is handled in the same way if
 * it is a link or a mount point. The old data is kept until the copy is complete.
 */
export const COPY_FUNCTIONS = `install_copy() {
  find "$1/holdfast-copy" -mindepth 1 -maxdepth 1 -exec mv -t "$1" {} +
  rmdir "$1/holdfast-copy"
  sync "$1/"
}
install_tablespace() {
  copied=$(readlink "$1")
  place=\${copied%/holdfast-copy}
  for part in "$copied"/*; do
    name=\${part##*/}
    if links_to "$data" "$place" && [ "\${name%_*}" = "PG_$(cat "$data/PG_VERSION")" ]; then rm -rf "$place/$name"
    elif [ -e "$place/$name" ]; then make_aside "$place"; mv "$place/$name" "$aside"; fi
  done
  install_copy "$place"
  ln -sfn "$place" "$1"
  sync "$fresh/pg_tblspc"
}
install_wal() {
  if links_to "$data" "$wal"; then find_wal "$wal" '' -exec rm -rf {} +
  elif [ -n "$(find_wal "$wal" '')" ]; then make_aside "$wal"; find_wal "$wal" '' -exec mv -t "$aside" {} +; fi
  install_copy "$wal"
  ln -sfn "$wal" "$fresh/pg_wal"
}
copy() {
  fresh=$data.holdfast-copy
  if [ -L "$data" ] || mountpoint -q "$data"; then fresh=$data/holdfast-copy; fi
  rm -rf "$fresh" "$data.holdfast-old"
  places=$("$binaries/psql" --no-psqlrc --tuples-only --no-align --no-password --dbname="$source" --command="
    select place from pg_tablespace, pg_tablespace_location(oid) place where place like '/%'")
  set -- --dbname="$source" --pgdata="$fresh" --wal-method=stream --checkpoint=fast --label=holdfast --no-password
  if [ -n "$wal" ]; then
    refuse_if_used "$wal" ''
    rm -rf "$wal/holdfast-copy"
    set -- "$@" --waldir="$wal/holdfast-copy"
  fi
  while IFS= read -r place; do
    if [ -n "$place" ]; then
      refuse_if_inside "$place"
      mkdir -p "$place"
      refuse_if_used "$place" "$("$binaries/postgres" --version | sed -E 's/[^0-9]*([0-9]+).*/\\1/')"
      rm -rf "$place/holdfast-copy"
      escaped=$(printf %s "$place" | sed 's/=/\\\\=/g')
      set -- "$@" --tablespace-mapping="$escaped=$escaped/holdfast-copy"
    fi
  done <<END
$places
END
  before=$(cksum 2>/dev/null <"$data/global/pg_control" || :)
  "$binaries/pg_basebackup" "$@"
  if [ "$before" != "$(cksum 2>/dev/null <"$data/global/pg_control" || :)" ]; then
    echo "the database in $data was changed during the copy, and is not replaced"; exit 1
  fi
  mark_incomplete
  for link in "$fresh"/pg_tblspc/*; do
    if [ -L "$link" ]; then install_tablespace "$link"; fi
  done
  if [ -n "$wal" ]; then install_wal; fi
  if [ "$fresh" = "$data/holdfast-copy" ]; then
    find "$data/" -mindepth 1 -maxdepth 1 ! -name holdfast-copy ! -name lost+found -exec rm -rf {} +
    install_copy "$data"
    chmod 700 "$data"
  else
    if [ -e "$data" ]; then mv "$data" "$data.holdfast-old"; fi
    mv "$fresh" "$data"
    rm -rf "$data.holdfast-old"
  fi
}`;
