#!/bin/bash
# Usage: enter.sh CGROUP NAME COMMAND…
#
# Runs a command as root on a host of the site, or with the NAME `lab`, one of this machine's programs on the bridge.
# Like ssh, exits with 255 if the host is off.
set -eu
. "${0%/*}/cgroup.sh"
site=$1 group=$1/$2 name=$2
shift 2
off() {
  echo "$name is off" >&2
  exit 255
}

lab=$(init_of "$site/lab") || off
[ "$name" != lab ] || exec nsenter --target "$lab" --mount --net --pid "$@"
# See ../kernel/boot-kernel.sh.
console=/proc/$lab/root/run/site/$name.console
[ ! -S "$console" ] || exec ssh -F none -q -T -S "$console" -o ProxyCommand=false "$name" "unset \${!SSH_@}; exec ${*@Q}"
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
