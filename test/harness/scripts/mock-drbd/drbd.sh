#!/bin/bash
# A mock of DRBD 9's drbdadm, drbdsetup and drbdmeta on two systemd hosts. Each resource has a file of its own.
#
# Nothing is replicated: /dev/drbdN is a loop device that both hosts share, and exists only on a primary. The backing
# disks hold only the metadata's signature, and flags that always mean UpToDate. A resource is up on a host while a
# process there holds its lock file, so a host that hangs or is disconnected keeps its role until it loses power.
#
# If one of two primaries loses power, the other reports suspended I/O, as after a failure of the fence-peer handler.
# Its writes are not blocked.
set -euo pipefail
shopt -s nullglob
shared=/srv/share/drbd
own=$HOSTNAME
[ "$own" = haone ] && peer=hatwo || peer=haone
words=()
for word; do [[ $word == --* ]] || words+=("$word"); done
name=${words[1]:-all}
name=${name%/0}

fail() { echo "$2" >&2 && exit "$1"; }
refuse() { echo "$own: $1" >>$shared/refusals && fail 11 "State change failed: $1"; }
is_up() { ! flock --shared --nonblock "$state/$1.up" true; }
is_claimed() { ! perl -MFcntl -e 'sysopen(DISK, $ARGV[0], O_RDONLY | O_EXCL) or exit 1' "$state/device"; }
is_primary() { [ -e "$state/$1.primary" ]; }
allows_two() { [ -e "$state/$1.allows-two" ]; }
options_match() { if allows_two "$own"; then allows_two $peer; else ! allows_two $peer; fi; }
is_connected() { is_up $peer && options_match; }
lock() { exec 9>"$state/lock" && flock 9; }

dump() {
  local files=(/etc/drbd.d/*.res)
  [ ${#files[@]} != 0 ] || fail 1 'no resources defined!'
  if [ "$name" != all ]; then
    files=($(grep -lE "^resource \"?$name\"? " "${files[@]}")) || fail 1 "'$name' not defined in your config (for this host)."
  fi
  sed -E 's|device /dev/drbd([0-9]+);|device /dev/drbd\1 minor \1;|; s|address ([0-9])|address ipv4 \1|' "${files[@]}"
}

# A resource that is up does not need its file.
select_resource() {
  if [ -e "/run/mock-drbd/$name" ]; then
    minor=$(<"/run/mock-drbd/$name")
  else
    minor=$(dump | sed -n 's/.* minor \([0-9]*\);.*/\1/p' | uniq)
  fi
  state=$shared/$minor device=/dev/drbd$minor
  [ -b "$state/device" ] || fail 99 "the mock has no device with the minor number $minor"
}

# Usage: write_metadata DISK OFFSET HEX
write_metadata() {
  perl -e 'print pack "H*", $ARGV[0]' "$3" |
    dd of="$1" bs=1 seek=$(($(blockdev --getsize64 "$1") - 4096 + $2)) conv=nocreat,fsync status=none
}

up() {
  rm -f "$state/$own".{primary,allows-two} "$state/two-primaries"
  mkdir -p /run/mock-drbd "/dev/drbd/by-res/$name"
  ln -sf "$device" "/dev/drbd/by-res/$name/0"
  systemd-run --quiet --collect --unit "mock-drbd$minor" --property DefaultDependencies=no \
    flock --no-fork "$state/$own.up" sleep infinity
  echo "$minor" >"/run/mock-drbd/.$name" && mv /run/mock-drbd/{.,}"$name"
  until is_up "$own"; do sleep 0.05; done
}

down() {
  demote
  # A kill needs no job, which systemd might queue or refuse during a shutdown.
  ! is_up "$own" || kill "$(systemctl show --value --property MainPID "mock-drbd$minor")"
  while is_up "$own"; do sleep 0.05; done
  rm -rf "/run/mock-drbd/$name" "/dev/drbd/by-res/$name"
}

promote() {
  lock
  is_up "$own" || fail 10 'Unknown resource'
  ! is_primary "$own" || return 0
  [ -e "$state/has-data" ] || fail 17 'State change failed: (-2) Need access to UpToDate data'
  if is_up $peer && is_primary $peer; then
    allows_two "$own" && allows_two $peer || refuse '(-1) Multiple primaries not allowed by config'
    ! is_claimed || refuse 'the other primary has mounted the device'
    touch "$state/two-primaries"
  fi
  # The kernel releases the mounts of a host shortly after its processes have exited.
  ! is_claimed || fail 11 'State change failed: the shared device is still mounted'
  mknod -m "$(stat -c %a "$state/device")" "$device" b $(stat -c '0x%t 0x%T' "$state/device" | xargs printf '%d %d')
  chown --reference="$state/device" "$device"
  touch "$state/$own.primary"
}

demote() {
  [ -e "$device" ] || return 0
  if is_claimed || fuser -s "$device"; then refuse '(-12) Device is held open by someone'; fi
  rm -f "$device" "$state/$own.primary" "$state/two-primaries"
}

# A connected peer adopts the option. Hosts whose options differ do not connect.
allow_two_primaries() {
  lock
  is_up "$own" || fail 10 'Unknown resource'
  local files=("$state/$own.allows-two")
  if is_connected; then
    files+=("$state/$peer.allows-two")
    [ "$1" = yes ] || [ ! -e "$state/two-primaries" ] ||
      fail 10 "$name: Failure: (164) allow-two-primaries cannot be cleared while both nodes are primary"
  fi
  if [ "$1" = yes ]; then touch "${files[@]}"; else rm -f "${files[@]}"; fi
}

read_status() {
  role=Secondary disk=Inconsistent connection=Connecting peer_role=Unknown peer_disk=DUnknown suspended=false
  ! is_primary "$own" || role=Primary
  [ ! -e "$state/has-data" ] || disk=UpToDate
  # The second look waits for a change of the options to reach both hosts.
  if is_up $peer && { options_match || (lock && options_match); }; then
    connection=Connected peer_role=Secondary peer_disk=$disk
    ! is_primary $peer || peer_role=Primary
  elif [ -e "$state/two-primaries" ]; then
    suspended=true
  fi
}

status() {
  local separator=
  echo '['
  for name in /run/mock-drbd/*; do
    name=${name##*/}
    select_resource
    is_up "$own" || continue
    read_status
    cat <<END
$separator{ "name": "$name", "role": "$role", "suspended": $suspended, "suspended-fencing": $suspended,
  "devices": [{ "volume": 0, "minor": $minor, "disk-state": "$disk", "client": false }],
  "connections": [{ "name": "$peer", "connection-state": "$connection", "peer-role": "$peer_role",
    "peer_devices": [{ "volume": 0, "peer-disk-state": "$peer_disk", "peer-client": false, "out-of-sync": 0 }] }] }
END
    separator=,
  done
  echo ']'
}

command="${0##*/} ${words[0]-}"
case $command in
  'drbdadm dump') dump; exit ;;
  'drbdsetup status') status; exit ;;
  'drbdsetup down') [ -e "/run/mock-drbd/$name" ] || exit 0 ;;
  'drbdmeta '*) [ "${5-}" != write-dev-uuid ] || { write_metadata "$3" 48 "$6"; exit; } ;;
esac
select_resource
case $command in
  'drbdadm create-md') write_metadata "$(dump | sed -n "/on $own /,/}/s/^ *disk \"\(.*\)\";/\1/p")" 59 118374026d ;;
  'drbdadm up') is_up "$own" || up ;;
  'drbdadm adjust') if is_up "$own"; then allow_two_primaries no; else up; fi ;;
  'drbdadm new-current-uuid') touch "$state/has-data" ;;
  'drbdadm get-gi') echo 0000000000001000:0000000000000000:0000000000000000:0000000000000000:1:1:0:0:0:0:0 ;;
  'drbdadm sh-dev') echo "$device" ;;
  'drbdadm primary')
    [[ $* != *--force* ]] || touch "$state/has-data"
    promote
    ;;
  *' net-options') [[ ! $* =~ --allow-two-primaries=(yes|no) ]] || allow_two_primaries "${BASH_REMATCH[1]}" ;;
  'drbdsetup show') ! is_up "$own" || echo "resource \"$name\" { connection { net { $(! allows_two "$own" || echo 'allow-two-primaries yes;') } } }" ;;
  *' resume-io') is_connected || rm -f "$state/two-primaries" ;;
  *' secondary') demote ;;
  *' down') down ;;
  *) fail 99 "${0##*/} $*: not supported by the mock" ;;
esac
