#!/bin/bash
# A mock of DRBD 9's drbdadm, drbdsetup and drbdmeta for one resource on two systemd hosts.
#
# Nothing is replicated: /dev/drbd0 is a loop device that both hosts share, and exists only on the primary. The backing
# disks hold only the metadata's signature. The resource is up on a host while a process there holds its lock file, so
# a host that hangs or is disconnected keeps its role until it loses power.
set -euo pipefail
state=/srv/share/drbd
own=$HOSTNAME
[ "$own" = haone ] && peer=hatwo || peer=haone
words=()
for word; do [[ $word == --* ]] || words+=("$word"); done

fail() { echo "$2" >&2 && exit "$1"; }
refuse() { echo "$own: $1" >>$state/refusals && fail 11 "State change failed: $1"; }
is_up() { ! flock --shared --nonblock "$state/$1.up" true; }
is_claimed() { ! perl -MFcntl -e 'sysopen(DISK, $ARGV[0], O_RDONLY | O_EXCL) or exit 1' $state/device; }
role() { [ -e "$state/$1.primary" ] && echo Primary || echo Secondary; }
dump() { cat /etc/drbd.d/*.res 2>/dev/null || fail 1 'no resources defined!'; }

# Usage: write_metadata DISK OFFSET HEX
write_metadata() {
  perl -e 'print pack "H*", $ARGV[0]' "$3" |
    dd of="$1" bs=1 seek=$(($(blockdev --getsize64 "$1") - 4096 + $2)) conv=nocreat,fsync status=none
}

up() {
  rm -f "$state/$own.primary"
  echo "${words[1]}" >/run/drbd-resource
  systemd-run --quiet --collect --unit mock-drbd --property DefaultDependencies=no \
    flock --no-fork "$state/$own.up" sleep infinity
  until is_up "$own"; do sleep 0.05; done
}

promote() {
  exec 9>$state/promotion && flock 9
  is_up "$own" || fail 10 'Unknown resource'
  [ "$(role "$own")" = Secondary ] || return 0
  [ -e $state/has-data ] || fail 17 'State change failed: (-2) Need access to UpToDate data'
  if is_up $peer && [ "$(role $peer)" = Primary ]; then refuse '(-1) Multiple primaries not allowed by config'; fi
  # The kernel releases the mounts of a host shortly after its processes have exited.
  ! is_claimed || fail 11 'State change failed: the shared device is still mounted'
  cp -a $state/device /dev/drbd0
  touch "$state/$own.primary"
}

demote() {
  [ -e /dev/drbd0 ] || return 0
  if is_claimed || fuser -s /dev/drbd0; then refuse '(-12) Device is held open by someone'; fi
  rm /dev/drbd0 "$state/$own.primary"
}

status() {
  is_up "$own" || { echo '[ ]' && return; }
  local disk=Inconsistent connection=Connecting peer_role=Unknown peer_disk=DUnknown
  [ ! -e $state/has-data ] || disk=UpToDate
  if is_up $peer; then connection=Connected peer_role=$(role $peer) peer_disk=$disk; fi
  cat <<END
[{ "name": "$(</run/drbd-resource)", "role": "$(role "$own")",
  "devices": [{ "volume": 0, "minor": 0, "disk-state": "$disk", "client": false }],
  "connections": [{ "name": "$peer", "connection-state": "$connection", "peer-role": "$peer_role",
    "peer_devices": [{ "volume": 0, "peer-disk-state": "$peer_disk", "peer-client": false, "out-of-sync": 0 }] }] }]
END
}

case "${0##*/} ${words[*]}" in
  'drbdmeta '*' write-dev-uuid '*) write_metadata "$3" 48 "$6" ;;
  'drbdadm create-md '*) write_metadata "$(dump | sed -n "/on $own /,/}/s/^ *disk \"\(.*\)\";/\1/p")" 60 8374026d ;;
  'drbdadm dump'*) dump | sed 's|device /dev/drbd0;|device /dev/drbd0 minor 0;|' ;;
  'drbdadm up '* | 'drbdadm adjust '*) is_up "$own" || up ;;
  'drbdadm new-current-uuid '*) touch $state/has-data ;;
  'drbdadm get-gi '*) echo 0000000000001000:0000000000000000:0000000000000000:0000000000000000:1:1:0:0:0:0:0 ;;
  'drbdadm primary '*)
    [[ $* != *--force* ]] || touch $state/has-data
    promote
    ;;
  *' secondary '*) demote ;;
  *' down '*)
    demote
    # A kill needs no job, which systemd might queue or refuse during a shutdown.
    ! is_up "$own" || kill "$(systemctl show --value --property MainPID mock-drbd)"
    while is_up "$own"; do sleep 0.05; done
    ;;
  'drbdsetup status'*) status ;;
  *) fail 99 "${0##*/} $*: not supported by the mock" ;;
esac
