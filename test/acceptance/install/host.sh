#!/bin/sh
# A simulated host, run as process 1 of namespaces of its own: host.sh NAME ADDRESS SWITCH ROOT
# ROOT is a Debian of its own, which outlives a power cut; SWITCH is the namespace of the bridge br0 it is plugged into.
set -eu
. "$(dirname "$0")/../../harness/scripts/network.sh"
root=$4

mount --make-rprivate /
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/run"
# No device of the machine that simulates this one.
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
