#!/bin/bash
# Usage: boot.sh NAME ADDRESS
#
# Boots a host once, and exits with 133 if it reboots. Runs in the site, in a mount namespace of its own, with these
# variables:
#   LAYERS      the read-only layers below a container's disk
#   VARIANT_HOST  the name of the container that also gets VARIANT_LAYER, if there is one
#   KERNEL      User-Mode Linux; without it, the host is a container
#   ROOT_DISK   the read-only image below the disk of a host with its own kernel
#   DISK_MIB    the size of that host's blank disks
#   FIRST_CORE  spreads the kernels of several sites over the cores
#   SNAPSHOT    a directory with the initial disk of each host, or empty
#   ETC_HOSTS   the lines of /etc/hosts for all hosts
#   REPOSITORY  the directory to mount at /srv/debian
#   PACKAGES    the directory to mount at /srv/holdfast
#   CLIENT_NET  "true" to connect eth1 to a second network
#   DATA_DIRECTORY  the mount point of a second disk, if there is one
set -euo pipefail
here=$(dirname "$0")
. "$here/cgroup.sh"
name=$1 address=$2 DATA_DIRECTORY=${DATA_DIRECTORY-}
disk=/run/site/disks/$name

connect_links() {
  [ -e "/run/site/$name.cut" ] || ip link set "$name" master br0
  ip link set "$name" up
  [ "$CLIENT_NET" != true ] || ip link set "$name-1" up master br1
}

remove_cgroup "/sys/fs/cgroup/$name"
# The kernel removes the link of the previous boot asynchronously.
for link in "$name" "$name"-{1,2}; do ip link delete "$link" 2>/dev/null || true; done
while [ -e "/run/site/$name.hold" ]; do sleep 0.2; done
mkdir "/sys/fs/cgroup/$name"
echo 0 >"/sys/fs/cgroup/$name/cgroup.procs"

if [ -e "/run/site/$name.wipe" ]; then
  rm -rf "$disk" "$disk.img" "/run/site/$name.wipe"
elif [ -n "$SNAPSHOT" ] && [ ! -d "$disk" ]; then
  cp -a "$SNAPSHOT/$name"* /run/site/disks
fi
mkdir -p "$disk"
[ -z "$DATA_DIRECTORY" ] || [ -e "$disk.img" ] || mkfs.ext4 -q -m 0 -e remount-ro "$disk.img" 1G
MACHINE_ID=$(tr -d - </proc/sys/kernel/random/uuid)
export MACHINE_ID

if [ -n "${KERNEL-}" ]; then . "$here/../kernel/boot-kernel.sh"; else . "$here/boot-container.sh"; fi
