#!/bin/sh
# The init process of a simulated host with its own namespaces: host.sh NAME ADDRESS SWITCH ROOT
# ROOT is the host's Debian system, which survives a power loss. SWITCH is the namespace that contains the bridge br0.
set -eu
. "$(dirname "$0")/../../harness/scripts/network.sh"
root=$4

mount --make-rprivate /
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/run"
# Do not expose the devices of the real host.
mount -t tmpfs tmpfs "$root/dev"
mkdir "$root/dev/pts" "$root/dev/shm" "$root/run/lock" "$root/run/sshd"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
mknod -m 666 "$root/dev/null" c 1 3
mknod -m 666 "$root/dev/zero" c 1 5
mknod -m 666 "$root/dev/random" c 1 8
mknod -m 666 "$root/dev/urandom" c 1 9
mknod -m 666 "$root/dev/tty" c 5 0
chroot "$root" /usr/sbin/sshd
while :; do sleep 3600; done
