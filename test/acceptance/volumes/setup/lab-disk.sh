#!/bin/sh
# Usage: lab-disk new NUMBER MIB         create /dev/mapper/diskNUMBER, or exchange it for a blank disk
#        lab-disk enlarge NUMBER MIB
#        lab-disk set NUMBER healthy|failing|failing-writes|hanging|slow
#        lab-disk restore                create the disks again after a boot, with their faults
#
# Runs on each host, and provides disks 0 and 1 on /dev/ubdc. The fault is in a second device below each disk,
# because udev and blkid recognize and avoid a suspended device, which they cannot do with a real disk that hangs.
set -eu
state=/var/lib/lab-disk
slot_mib=64
slow_ms=3000

# Usage: load DEVICE TABLE. Requests that were hanging are passed to the new table.
load() {
  if [ -e "/dev/mapper/$1" ]; then
    dmsetup load "$1" --table "$2"
    dmsetup resume --nolockfs --noflush "$1"
  else
    dmsetup create "$1" --table "$2"
  fi
}

apply_condition() {
  place="/dev/ubdc $((number * slot_mib * 2048))"
  case $1 in
    healthy) target="linear $place" ;;
    failing) target=error ;;
    failing-writes) target="flakey $place 0 1 1 error_writes" ;;
    slow) target="delay $place $slow_ms" ;;
    hanging) dmsetup suspend --nolockfs --noflush "medium$number" && return ;;
    *) echo "lab-disk: unknown condition $1" >&2 && exit 2 ;;
  esac
  load "medium$number" "0 $((slot_mib * 2048)) $target"
}

apply_size() {
  load "disk$number" "0 $(($1 * 2048)) linear /dev/mapper/medium$number 0"
}

# Usage: change condition|size VALUE
change() {
  echo "$2" >"$state/$1$number"
  sync "$state/$1$number"
  "apply_$1" "$2"
}

number=${2-}
case $1 in
  new)
    mkdir -p $state
    change condition healthy
    change size "$3"
    dd if=/dev/zero of="/dev/mapper/medium$number" bs=1M count="$3" oflag=direct status=none
    ;;
  enlarge) change size "$3" ;;
  set) change condition "$3" ;;
  restore)
    for file in "$state"/size*; do
      number=${file##*size}
      apply_condition healthy
      apply_size "$(cat "$file")"
      apply_condition "$(cat "$state/condition$number")"
    done
    ;;
  *) echo "lab-disk: unknown command $1" >&2 && exit 2 ;;
esac
