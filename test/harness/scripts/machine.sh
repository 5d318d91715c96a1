#!/bin/sh
# The init process of a simulated machine with its own namespaces: machine.sh NAME ADDRESS SWITCH DISK CHECKOUT
# SWITCH is the network namespace that contains the bridge br0. Files below DISK survive a power loss; /run and the
# network do not. The checkout is mounted at /mnt, and the shared disk at /media. The boot waits while DISK/broken exists.
set -eu
while [ -e "$4/broken" ]; do sleep 0.2; done
# Sockets of the previous boot can keep its cable for minutes.
ip -n "$3" link delete "$1" 2>/dev/null || :
. "$(dirname "$0")/network.sh"
disk=$4 checkout=$5

mount --make-rprivate /
mount -t sysfs sysfs /sys
mount --bind "$checkout" /mnt
mount -t tmpfs tmpfs /run
install -d /run/lock
# On a real host, tmpfiles.d creates this directory.
if id postgres >/dev/null 2>&1; then install -d -o postgres -g postgres /run/postgresql; fi
mount --bind "$disk/../media" /media
# Each machine has its own directory for agents that are installed with `npm install --global`.
for prefix in "$(dirname "$(readlink -f "$(command -v node)")")/.." /usr/local /usr; do
  [ -d "$prefix/lib/node_modules" ] || continue
  mount --bind "$disk/packages" "$prefix/lib/node_modules"
  break
done
for folder in etc/corosync srv var/lib var/log tmp; do
  mount --bind "$disk/$folder" "/$folder"
done
# Only some tests need these agents, so a kernel without overlayfs is not an error.
mount -t overlay agents -o lowerdir=/mnt/test/harness/ocf:/usr/lib/ocf/resource.d /usr/lib/ocf/resource.d || :
cd /
# Restart the daemon unless it exits cleanly, as a service manager does.
until /mnt/bin/holdfastd --quiet; do sleep 1; done
while :; do sleep 3600; done
