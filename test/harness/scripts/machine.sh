#!/bin/sh
# A simulated computer, run as process 1 of namespaces of its own: machine.sh NAME ADDRESS SWITCH DISK CHECKOUT
# SWITCH is the network namespace whose bridge br0 it is plugged into. What is below DISK outlives a power cut;
# /run and the network do not. The checkout is at /mnt, and at /media the disk that both machines reach.
set -eu
. "$(dirname "$0")/network.sh"
disk=$4 checkout=$5

mount --make-rprivate /
mount -t sysfs sysfs /sys
mount --bind "$checkout" /mnt
mount -t tmpfs tmpfs /run
install -d /run/lock
# As tmpfiles.d has it.
if id postgres >/dev/null 2>&1; then install -d -o postgres -g postgres /run/postgresql; fi
mount --bind "$disk/../shared" /media
# Where `npm install --global` puts agents: each machine has its own.
packages="$(dirname "$(readlink -f "$(command -v node)")")/../lib/node_modules"
if [ -d "$packages" ]; then mount --bind "$disk/packages" "$packages"; fi
for folder in etc/corosync srv var/lib var/log tmp; do
  mount --bind "$disk/$folder" "/$folder"
done
# Only some rows need these agents, and not every kernel can do it.
mount -t overlay agents -o lowerdir=/mnt/test/harness/ocf:/usr/lib/ocf/resource.d /usr/lib/ocf/resource.d || :
cd /
# As a service manager does: started anew unless it ended as it was told to.
until /mnt/bin/holdfastd --quiet; do sleep 1; done
while :; do sleep 3600; done
