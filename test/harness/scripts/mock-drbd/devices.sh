#!/bin/bash
# Usage: devices.sh MINOR/NAME…
#
# Runs in the site. Creates a loop device in memory for each argument, with a device node in the hosts' shared directory.
# The devices are detached at once but held open, so the kernel removes them when the site ends, however it ends.
set -euo pipefail
state=/run/site/share/drbd
cp -r "$(dirname "$0")" $state
for name; do
  image=/run/site/${name/\//-}.img
  mkdir -p "$state/${name%/*}"
  truncate --size 1G "$image"
  device=$(losetup --find --show "$image")
  exec {held}<"$device"
  losetup --detach "$device"
  cp -a "$device" "$state/$name"
done
setsid --fork sleep infinity </dev/null &>/dev/null
