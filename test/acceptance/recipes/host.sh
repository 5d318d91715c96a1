#!/bin/sh
# The init process of a simulated host that is not in a cluster yet: host.sh NAME ADDRESS SWITCH DISK CHECKOUT
# Files below DISK survive a power loss. They include all changes to /etc. The checkout is mounted at /mnt.
set -eu
. "$(dirname "$0")/../../harness/scripts/network.sh"
disk=$4 checkout=$5

mount --make-rprivate /
mount -t sysfs sysfs /sys
mount --bind "$checkout" /mnt
mount -t tmpfs tmpfs /run
install -d /run/lock
install -d -o postgres -g postgres /run/postgresql
mount -t overlay etc -o "lowerdir=/etc,upperdir=$disk/etc,workdir=$disk/work" /etc
for directory in etc/corosync etc/postgresql root var/lib var/log tmp; do
  mkdir -p "$disk/private/$directory" "/$directory"
done
chmod 1777 "$disk/private/tmp"
# /tmp comes last, because DISK may be below it.
for directory in etc/corosync etc/postgresql root var/lib var/log tmp; do
  mount --bind "$disk/private/$directory" "/$directory"
done
cd /
if [ -e /etc/holdfast/corosync.conf ]; then /mnt/bin/holdfastd --quiet & fi
node /mnt/test/harness/dist/ssh-main.js "$address" /root/.ssh >/run/ssh.log &
while :; do sleep 3600 & wait; done
