/**
 * Stores the UEFI variables and the TPM state of a guest at the start of its volume.
 *
 * The first MiB stays empty, so that the host finds no signature. Two slots of 7 MiB follow. Each has a header of
 * 4 KiB, `holdfast-guest-1 CHECKSUM SERIAL BYTES UUID WRITER`, and then a compressed tar archive. The valid slot with
 * the higher serial number is current, and a write replaces the other one, so an interrupted write loses only itself.
 * All I/O is direct, because the page cache does not see the writes of the other host.
 */
import { DIRECT_IO_COMMAND, shellLine } from '@holdfast/base';
import type { GuestDomain } from './domain.ts';
import { STATE_AREA_BYTES } from './layout.ts';

export type GuestStateFiles = Pick<GuestDomain, 'uuid' | 'nvram' | 'tpmDirectory'>;

/**
 * - `seed` initializes the area from the files that exist, and reads it back.
 * - `probe` prints `empty` if neither slot has a header, not even a damaged one.
 * - `restore` replaces the local files.
 * - `claim` stores the files, and makes this host the writer.
 * - `save` stores the files, unless another host has become the writer, whose state is newer.
 * - `watch` saves after each change, until a save fails or the process whose PID follows the command exits.
 */
type StateAction = 'seed' | 'probe' | 'restore' | 'claim' | 'save' | 'watch';

const SCRIPT = String.raw`set -euo pipefail
action=$1 device=$2 uuid=$3 nvram=$4 tpm=$5
export LC_ALL=C
umask 077
die() { echo "$*" >&2; exit 1; }
self=$(</proc/sys/kernel/random/boot_id)
work=$(mktemp -d -p /dev/shm holdfast-guest.XXXXXX)
trap 'rm -rf "$work"' EXIT
# With a trap, the shell waits for a write in progress before it exits.
trap 'exit 1' TERM
cd "$work"
slot_blocks=1792
direct() { ${shellLine(...DIRECT_IO_COMMAND)} "$@"; }
get() { direct read "$device" $(($2 * 4096)) $(($3 * 4096)) >"$1"; }
put() { direct write "$device" $(($2 * 4096)) "$(stat -c %s "$1")" <"$1"; }
checksum() { { echo "$1"; cat archive; } | sha256sum | cut -c-64; }

load() {
  local each magic sum number bytes guest host
  serial=0
  for each in 0 1; do
    get header $((256 + each * slot_blocks)) 1
    read -r magic sum number bytes guest host <header || continue
    [[ $magic = holdfast-guest-1 && "$number $bytes" =~ ^[1-9][0-9]*\ [1-9][0-9]{0,6}$ ]] || continue
    ((number > serial)) || continue
    get archive $((257 + each * slot_blocks)) $(((bytes + 4095) / 4096))
    truncate -s "$bytes" archive
    [ "$(checksum "$number $bytes $guest $host")" = "$sum" ] || continue
    [ "$guest" = "$uuid" ] || die "$device belongs to the guest with the UUID $guest, not to $uuid"
    serial=$number writer=$host
    mv archive current
  done
  ((serial > 0)) || die "$device has no valid state area; it was not prepared by crm setup vm, or has been overwritten"
}

probe() {
  local each
  for each in 0 1; do
    get header $((256 + each * slot_blocks)) 1
    ! grep -qa holdfast-guest- header || return 0
  done
  echo empty
}

# The cp of uutils does not keep the owners of directories.
copy() { mkdir "$2" && (cd "$1" && tar -cf - . 2>/dev/null) | tar -C "$2" -xpmf -; }

collect() {
  rm -rf files && mkdir files || return
  [ ! -e "$nvram" ] || cp -pL "$nvram" files/nvram || return
  [ ! -e "$tpm" ] || copy "$tpm" files/tpm || return
  [ ! -e "$nvram" ] || cmp -s "$nvram" files/nvram || return
  [ ! -e "$tpm" ] || diff -rq "$tpm" files/tpm >/dev/null
}

store() {
  local tries=0 fields
  until collect; do
    ((++tries < 50)) || die "cannot make a consistent copy of $nvram $tpm"
    sleep 0.1
  done
  if [ "$action" != seed ]; then
    [ -z "$nvram" ] || [ -s files/nvram ] || die "$nvram is missing or empty"
    [ -z "$tpm" ] || compgen -G 'files/tpm/*/*.permall' >/dev/null || die "$tpm contains no TPM state"
    # A device that was removed from the definition keeps its state, in case it is added again.
    [ -n "$nvram" ] || tar -C files -xpmzf current ./nvram 2>/dev/null || true
    [ -n "$tpm" ] || tar -C files -xpmzf current ./tpm 2>/dev/null || true
  fi
  tar -C files --sort=name --mtime=@0 --exclude=.lock -cf - . | gzip -1n >archive
  if [ "$writer" = "$self" ] && cmp -s archive current; then return; fi
  (($(stat -c %s archive) <= (slot_blocks - 1) * 4096)) || die "the state in $nvram $tpm exceeds 7 MiB"
  fields="$((++serial)) $(stat -c %s archive) $uuid $self"
  echo "holdfast-guest-1 $(checksum "$fields") $fields" >slot
  truncate -s 4096 slot
  cat archive >>slot
  truncate -s $((($(stat -c %s slot) + 4095) / 4096 * 4096)) slot
  put slot $((256 + serial % 2 * slot_blocks))
}

verify() {
  mv archive written
  load
  cmp -s written current || die "the state on $device differs from what was written; see dmesg for disk errors"
}

save() { load; [ "$writer" != "$self" ] || store; }

replace() {
  [ -n "$2" ] && [ -e "$1" ] || return 0
  local path
  path=$(realpath -m "$2")
  (umask 066; mkdir -p "$(dirname "$path")")
  rm -rf "$path.holdfast"
  if [ -d "$1" ]; then copy "$1" "$path.holdfast"; else cp --preserve=mode,ownership "$1" "$path.holdfast"; fi
  diff -rq "$1" "$path.holdfast" >&2
  [ ! -d "$1" ] || rm -rf "$path"
  mv -fT "$path.holdfast" "$path"
  # Without -d, the sync of uutils waits for all filesystems, including those on a suspended volume.
  find "$path" "$(dirname "$path")/." -name . -prune -exec sync -d {} + -o -exec sync -d {} +
}

# While nothing changes, this loop starts no process.
watch() {
  local file index changed
  mkfifo idle
  while [ -e "/proc/$1" ]; do
    index=0 changed=
    for file in "$nvram" "$tpm"/tpm*/*.permall; do
      ((++index))
      [[ -e $file && ($file -nt seen$index || $file -ot seen$index) ]] || continue
      touch -r "$file" seen$index || true
      changed=yes
    done
    [ -z "$changed" ] || save
    read -rt 0.1 <>idle || true
  done
}

case $action in
  seed) truncate -s ${STATE_AREA_BYTES} zeros; put zeros 0; serial=0 writer=; store; verify ;;
  probe) probe ;;
  restore) load; mkdir files; tar -C files -xpmzf current; replace files/nvram "$nvram"; replace files/tpm "$tpm" ;;
  claim) load; store ;;
  save) save ;;
  watch) watch "$6" ;;
esac`;

export function hasGuestState({ nvram, tpmDirectory }: GuestStateFiles): boolean {
  return nvram !== undefined || tpmDirectory !== undefined;
}

/** Returns a command for a host on which the volume is primary. */
export function guestStateCommand(
  action: StateAction,
  device: string,
  files: GuestStateFiles,
): string[] {
  const { uuid = 'none', nvram = '', tpmDirectory = '' } = files;
  // The environment keeps the script out of process listings.
  const shell = ['env', `HOLDFAST_SCRIPT=${SCRIPT}`, 'bash', '-c', 'eval "$HOLDFAST_SCRIPT"'];
  return [...shell, 'holdfast-guest-state', action, device, uuid, nvram, tpmDirectory];
}
