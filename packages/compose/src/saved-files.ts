/**
 * Saves the files that a stopped container has outside its volumes, before the container is removed (decision 35).
 *
 * This is a shell script, so that it can outlive the stop that begins it. It never uses the engine's `cp`, which mounts
 * the container's volumes, and would keep the replicated filesystem from moving.
 */
import { shellLine } from '@holdfast/base';
import { DATA_FILE, TRANSIENT } from './local-state.ts';
import { type ComposeEngine, engineCommand } from './settings.ts';

const DIRECTORY = '/var/lib/holdfast-containers';
const LIMIT_KIB = 1024 * 1024;
/** The largest copy is kept in addition, because a series of restarts must not displace the one with the data. */
const COPIES_MAX = 5;

export const SAVED_FILES_LIMIT = '1 GiB';

/** `startedAt` distinguishes the runs of a container, each of which is saved once. */
export type StoppedContainer = { readonly id: string; readonly startedAt: string };

/** Prints the files that were added or changed, without directories, temporary files and mount points. */
const LIST = String.raw`list() {
  engine inspect --format '{{range .Mounts}}{{println .Destination}}{{end}}' "$1" >mounts && engine diff "$1" >changes || return
  awk 'FILENAME == "mounts" { if ($0 != "") mounts[$0]; next }
    { path = substr($0, 3); if ($1 != "D") files[path]; sub("/[^/]*$", "", path); parents[path] }
    END { for (path in files) { isOwn = !(path in parents)
      for (mount in mounts) if (index(path "/", mount "/") == 1) isOwn = 0
      if (isOwn) print path } }' mounts changes | grep -avE -e "$transient" -e '^/etc/|/\.\.(/|$)' >files
  grep -aE "$data" files | cut -c 2- >first; grep -avE "$data" files | cut -c 2- >second
}`;

/** Only a storage driver without a directory for the container's own layer needs an export of the whole image. */
const COPY = String.raw`copy() {
  only="--no-recursion --verbatim-files-from -T $PWD/$2"
  if [ -d "$layer" ]; then tar -C "$layer" -c --sparse $only | tar -C new -x --numeric-owner &
  else engine export "$1" | tar -C new -x --numeric-owner $only & fi
  while kill -0 $! 2>/dev/null; do
    [ "$(du -sk new | cut -f 1)" -le "$limit" ] || { kill $!; return 1; }
    sleep 0.1
  done
  wait $!
}`;

const SAVE = String.raw`save() {
  list "$1" || return
  [ -s files ] || return 0
  name=$(engine inspect --format '{{.Name}}' "$1" | tr -d /) && rm -rf new && mkdir -p new "../$name" || return
  limit=$(df -Pk . | awk -v most=${LIMIT_KIB} 'NR == 2 { print ($4 / 2 < most ? int($4 / 2) : most) }')
  if [ "$kind" = podman ]; then layer=$(engine mount "$1"); else layer=$(engine inspect --format '{{.GraphDriver.Data.UpperDir}}' "$1" 2>/dev/null); fi
  suffix=
  for part in first second; do [ ! -s $part ] || copy "$1" $part || { suffix=.incomplete; break; }; done
  [ "$kind" != podman ] || engine unmount "$1" >/dev/null
  if [ -n "$(find new -type f -print -quit)" ]; then
    target=$name/$(date -u +%Y%m%dT%H%M%SZ)$suffix
    sync -f new; mv -T new "../$target" || return
    printf '%s\n' "$target"
  elif [ -s first ] && [ -n "$suffix" ]; then return 1
  fi
  largest=$(du -sk "../$name"/* 2>/dev/null | sort -s -k 1,1nr | head -n 1 | cut -f 2)
  ls -dr "../$name"/* 2>/dev/null | tail -n +${COPIES_MAX + 1} | grep -vxF -e "$largest" | xargs -r rm -rf
  rmdir "../$name" 2>/dev/null || true
}`;

const MAIN = String.raw`kind=$1 directory=$2 transient=$3 data=$4; shift 4
umask 077; mkdir -p "$directory/.state" && cd "$directory/.state" && exec 9>lock && flock 9 || exit
code=0
while [ $# -gt 1 ]; do
  [ "$(cat "saved-$1" 2>/dev/null)" = "$2" ] || { save "$1" && printf %s "$2" >"saved-$1"; } || code=1
  shift 2
done
ls -t saved-* 2>/dev/null | tail -n +200 | xargs -r rm -f
rm -rf new mounts changes files first second
exit $code`;

/** Returns the directory in which each container of the project has a subdirectory with its copies. */
export function savedFilesDirectory(project: string, top = DIRECTORY): string {
  return `${top}/${project}`;
}

/** Returns the file that holds a container's `startedAt` once that run has been saved. */
export function savedMarkPath(project: string, id: string): string {
  return `${savedFilesDirectory(project)}/.state/saved-${id}`;
}

/** The command prints the new copies, relative to the project's directory. It waits for an earlier one to finish. */
export function saveFilesCommand(
  { engine, project }: { readonly engine: ComposeEngine; readonly project: string },
  containers: readonly StoppedContainer[],
  top = DIRECTORY,
): string[] {
  const call = `engine() { ${shellLine(...engineCommand(engine))} "$@" 9>&-; }`;
  return [
    ...['sh', '-c', [call, LIST, COPY, SAVE, MAIN].join('\n'), 'sh'],
    ...[engine, savedFilesDirectory(project, top), TRANSIENT, DATA_FILE],
    ...containers.flatMap(({ id, startedAt }) => [id, startedAt]),
  ];
}
