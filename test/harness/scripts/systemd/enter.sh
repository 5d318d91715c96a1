#!/bin/bash
# Usage: enter.sh CGROUP NAME COMMAND…
#
# Runs a command as root on a host of the site, or with the NAME `lab`, one of this machine's programs on the bridge.
# Like ssh, exits with 255 if the host is off.
set -eu
. "${0%/*}/cgroup.sh"
group=$1/$2 name=$2
shift 2
off() {
  echo "$name is off" >&2
  exit 255
}

if [ "$name" = lab ]; then
  pid=$(init_of "$group") || off
  exec nsenter --target "$pid" --mount --net --pid "$@"
fi
pid=$(init_of "$group/payload/init.scope") || off
[ -d "$group/payload/console" ] || mkdir -p "$group/payload/console"
echo 0 >"$group/payload/console/cgroup.procs"
umask 022
# The hosts share this machine's kernel and clock. A shutdown stops all processes; nsenter would then stop itself and
# never reap the command, so timeout is the parent instead.
exec nsenter --no-fork --target "$pid" --mount --uts --ipc --net --pid --cgroup /usr/bin/timeout --foreground 0 \
  /usr/bin/setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio \
  /usr/bin/env -i -C /root HOME=/root USER=root LOGNAME=root LANG=C.UTF-8 TERM=xterm DEBIAN_FRONTEND=noninteractive \
  PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"
