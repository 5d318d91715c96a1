/** The shell functions with which steps copy, verify and protect directories. A printed plan shows only the calls. */
import { FUNCTION_LIBRARY_START } from '../../common/host-steps.ts';
import { SETUP_DIRECTORY } from '@holdfast/crm-status';
import { COPY_TREE } from '../../common/copy-tree.ts';

/**
 * Holds the fingerprints of directories at the time when they were `copied`, and when they were `replaced` by the
 * volume. A fingerprint covers the change time of every file, so it reveals a service that has run in between.
 */
const MARKS = `${SETUP_DIRECTORY}/originals`;

/** sh has no pipefail, so `checksum` reports the failure of its command through another descriptor. */
const INSPECTION = String.raw`${FUNCTION_LIBRARY_START}
has_files() { [ -n "$(ls -A -- "$1" 2>/dev/null | head -n 1)" ]; }
checksum() {
  sum=$({ { "$@" || echo failed >&3; } | sha256sum; } 3>&1)
  case $sum in '' | *failed*) return 1 ;; *) echo "$sum" ;; esac
}
archive() {
  tar --create --file=- --format=posix --sort=name --numeric-owner --acls --mtime=@0 --warning=no-file-ignored \
    --pax-option=exthdr.name=header,delete=atime,delete=ctime --no-unquote --directory "$@" .
}
full_archive() { archive "$1" --xattrs --xattrs-include='*'; }
attributes() {
  full_archive "$1" | tar -tvvf - --xattrs --xattrs-include='*' |
    awk '/^  x: / { print file, $0; next } /^[^ ]/ { file++ }' | sort
}
fingerprint() { find "$1" -printf '%P %s %C@\0' | sort -z | sha256sum; }
mark_file() { echo "${MARKS}/$(printf %s "$2" | sha256sum | cut -c 1-32).$1"; }
is_marked() { [ -e "$(mark_file "$@")" ] && [ "$(cat "$(mark_file "$@")")" = "$(fingerprint "$2")" ]; }
writer() {
  find /proc/[0-9]*/fd -type l -perm -u+w -printf '%h %l\n' 2>/dev/null | grep -F -e "/fd $1/" | head -n 1 |
    while IFS=/ read -r _ _ pid _; do echo "$(cat "/proc/$pid/comm") (PID $pid)"; done
}
filesystem() {
  until [ -e "$2" ]; do set -- "$1" "$(dirname -- "$2")"; done
  df -B1 --output="$1" -- "$2" | sed 1d
}`;

/**
 * A copy would inherit default ACLs, so tar first clears those of the destination; setfacl may not be installed.
 *
 * Filesystems list extended attributes in different orders, and tar does not sort them. If the archives differ, the
 * attributes are therefore compared separately, by name and length.
 */
const COPYING = String.raw`mark() { mkdir -p ${MARKS}; fingerprint "$2" >"$(mark_file "$@")"; sync -f ${MARKS}; }
unmark() { rm -f "$(mark_file "$@")"; }
require_unused() {
  process=$(writer "$1")
  [ -z "$process" ] || die "$process has files in $1 open for writing; stop it"
}
require_unchanged() {
  is_marked copied "$1" || die "$1 has changed since it was copied; roll the setup back with --undo, and run it again"
}
require_empty() {
  ! has_files "$1" || die "$1 is no longer empty; move its files away, or roll the setup back with --undo"
}
require_device() {
  [ "$(filesystem source "$1")" = "$2" ] || die "$1 is no longer on $2; move the volume back to this node"
}
copy_files() {
  require_unused "$1"; require_empty "$2"; mark copied "$1"
  mkdir -p -- "$2"
  tar -cf - --no-recursion -C ${MARKS} . | (cd "$2" && tar -xpf - --acls --touch)
  copy_tree "$1" "$2"
  sync -f -- "$2"
}
same() { first=$(checksum "$1" "$2") && second=$(checksum "$1" "$3") && [ "$first" = "$second" ]; }
verify_copy() {
  same full_archive "$@" || { same archive "$@" && same attributes "$@"; } ||
    die "the copy of $1 differs from the original; stop every program that writes there, and see dmesg for disk errors"
}`;

/** On a mounted directory, chattr would change the root of the volume. */
const PROTECTION = String.raw`protect() {
  ! mountpoint -q -- "$1" || die "a filesystem is mounted on $1; unmount it"
  mkdir -p -- "$1"; require_empty "$1"
  reason=$(chattr +i "$(readlink -f -- "$1")" 2>&1) ||
    printf 'warning=%s\n' "$1 stays writable while the volume is not mounted ($reason); never start the service by hand"
  sync -f -- "$1"
}
unprotect() { mountpoint -q -- "$1" || chattr -i "$(readlink -f -- "$1")" 2>/dev/null || true; }`;

export const DATA_FUNCTIONS = [INSPECTION, COPY_TREE, COPYING, PROTECTION].join('\n');
