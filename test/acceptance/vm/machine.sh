#!/bin/sh
# Runs in each machine, and makes it a node of the guide's cluster, with Holdfast instead of Pacemaker. The test
# provides its files in /host.
set -eu
. /host/bundle.sh

# The guide's name for DRBD's backing disk.
echo 'KERNEL=="vdb", SYMLINK+="lodrbd"' >/etc/udev/rules.d/60-lodrbd.rules
udevadm control --reload
udevadm trigger --settle --name-match=/dev/vdb
install -m 644 /host/r0.res /etc/drbd.d/r0.res
mkdir -p /mnt/drbd0
modprobe drbd
drbdadm create-md --force r0
sync
