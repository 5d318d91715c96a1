#!/bin/sh
# Run in each machine: makes it a node of the guide's pair, with Holdfast in Pacemaker's place. /host is the
# folder that accept:vm has filled.
set -eu
. /host/bundle.sh

# The guide's name for the disk below DRBD.
echo 'KERNEL=="vdb", SYMLINK+="lodrbd"' >/etc/udev/rules.d/60-lodrbd.rules
udevadm control --reload
udevadm trigger --settle --name-match=/dev/vdb
install -m 644 /host/r0.res /etc/drbd.d/r0.res
mkdir -p /mnt/drbd0
modprobe drbd
drbdadm create-md --force r0
sync
