/**
 * The shell scripts that list, read and replace files. They also run over SSH on a node with an earlier release. Each
 * reads its paths from standard input, separated by null bytes.
 *
 * A service's user may own a directory, and put links into it at any time. The scripts therefore enter a directory one
 * component at a time, and prepare each new file in a directory that only root can write to.
 */
import { COMPARED_TEXT_BYTES_MAX, quoteShellWord } from '@holdfast/base';

const FILES_MAX = 100_000;

/** `enter DIRECTORY COMMAND` calls the command for each missing component, which is in `$walked`. */
const ENTER = `enter() {
  cd /; rest=\${1#/} walked=
  while [ -n "$rest" ]; do
    part=\${rest%%/*}; rest=\${rest#"$part"}; rest=\${rest#/}; walked=$walked/$part; next=\${PWD%/}/$part
    [ -e "./$part" ] || $2 || return
    cd -P "./$part" || return
    [ "$PWD" = "$next" ] || case $(stat -c %u%A "$next") in
      0l*|"$(stat -c %u .)"l*) ;;
      *) echo "$walked is a link that belongs to neither root nor the owner of its target" >&2; exit 255 ;;
    esac
  done
}`;

function forEach(script: string, options = ''): string {
  return `xargs -0r ${options} sh -c ${quoteShellWord(`${ENTER}\n${script}`)} sh`;
}

/** Stays on one filesystem and follows no links, because they may lead to the cluster's volumes. */
const LIST = forEach(String.raw`for path; do shift
  if enter "${'${path%/*}'}" false && { [ -e "$path" ] || [ -L "$path" ]; }; then set -- "$@" "$path"; fi
done
[ $# != 0 ] || exit 0
if [ "$(find "$@" -xdev -printf x | head -c ${FILES_MAX + 1} | wc -c)" -gt ${FILES_MAX} ]; then
  echo 'there are more than ${FILES_MAX} files; keep data on a volume' >&2; exit 255
fi
find "$@" -xdev -printf '%y/%T@/%C@/%m/%u:%g/%s/%l\0%p\0' && find "$@" -xdev -type f -exec sha256sum --zero {} +`);

/** Prints one line for each path. */
const READ = forEach(`for path; do
  if enter "\${path%/*}" false; then
    dd if="./\${path##*/}" iflag=nofollow,nonblock bs=${COMPARED_TEXT_BYTES_MAX} count=1 status=none | base64 -w 0
  fi; echo
done`);

const PACK =
  'tar -C / -cf - --format=posix --acls --hard-dereference --no-recursion --null --files-from=-';

/** The arguments are the path, its new type, owner and digest, and its old type and digest. */
const VERIFY = `new=$stage/files$1
refuse() { echo "$1, so nothing was copied" >&2; exit 255; }
is() { case $2 in
  f) [ ! -L "$1" ] && [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$3  -" ] ;;
  l) [ "$(readlink "$1")" = "$3" ] ;;
  d) [ -d "$1" ] ;;
  *) [ ! -L "$1" ] && [ ! -e "$1" ] ;;
esac; }
is "$new" "$2" "$4" && is "$1" "$5" "$6" || refuse "$1 has changed since the comparison"
[ "$2" = - ] || chown -h -- "$3" "$stage/owner" 2>/dev/null || refuse "$1 belongs to $3, which does not exist on this node"
enter "\${1%/*}" false && [ "$5" != - ] && [ "$5" != d ] || exit 0
mkdir -p "$backup\${1%/*}" && cp -aT "./\${1##*/}" "$backup$1" && is "$backup$1" "$5" "$6" || exit 255`;

/** A replaced file keeps its ACL and SELinux label. A new directory gets its owner and mode, which may protect its files. */
const APPLY = `place() (
  new=$stage/files$1 name=\${1##*/}
  work=\${PWD%/}/$(mktemp -d .holdfast-XXXXXX) && cd -P "$work" && [ "$PWD" = "$work" ] && [ -O . ] || exit
  trap 'rm -rf new; rmdir "$work"' EXIT
  if [ -L "$new" ]; then cp -P --preserve=ownership,timestamps "$new" new
  else
    if [ -d "$new" ]; then mkdir new; else cp -p "$new" new; fi &&
    { [ "$2" != f ] || [ -L "$backup$1" ] || cp --attributes-only --preserve=all "$backup$1" new; } &&
    chown --reference="$new" new && chmod --reference="$new" new && touch -r "$new" new && sync new
  fi && mv -T new "../$name" && sync ..
)
create() { place "$walked" -; }
if [ "$5" = d ]; then
  enter "$1" false && chown -- "$3" . && chmod --reference="$stage/files$1" . && exit; exit 255
fi
enter "\${1%/*}" create && if [ "$2" = - ]; then rm -f "./\${1##*/}"; else place "$1" "$5"; fi || exit 255
case $1 in */systemd/*) touch "$stage/has-units" ;; esac`;

/** The input is a list of `$2` bytes, followed by a tar file. The replaced files are kept in the directory `$1`. */
const INSTALL = `set -e; trap '' HUP PIPE; umask 077; export backup="$1" stage
mkdir -p "\${backup%/*}"; exec 9<"\${backup%/*}"; flock -w 60 9
rm -rf "\${backup%/*}"/.stage-*; stage=$(mktemp -d "\${backup%/*}/.stage-XXXXXX"); trap 'rm -rf "$stage"' EXIT
cd "$stage"; cat >input; head -c "$2" input >list; mkdir files; touch owner
[ "$(wc -c <input)" = "$3" ] || { echo 'the transfer was interrupted, so nothing was copied' >&2; exit 1; }
tail -c "+$(($2 + 1))" input | tar -C files --acls --warning=no-timestamp -xpf -
${forEach(VERIFY, '-n 6')} <list
[ ! -d "$backup" ] || sync -f "$backup"
${forEach(APPLY, '-n 6')} <list
[ ! -e has-units ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload`;

export const FILE_SCRIPTS = { list: LIST, read: READ, pack: PACK, install: INSTALL } as const;
