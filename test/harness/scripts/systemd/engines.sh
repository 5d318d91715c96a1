#!/bin/bash
# Usage: engines.sh IMAGE DIRECTORY PACKAGE…
#
# Installs the packages on top of the image, and leaves the changed files in DIRECTORY/layer. Their units are disabled,
# because no engine may start before start-engine.sh has configured it.
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount --net --uts --ipc --pid --fork --kill-child bash "$0" "$@"
umask 022
root=$2/root
in_root() { chroot "$root" /usr/bin/env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"; }

mkdir "$2"/{layer,root,work}
mount -t overlay -o "lowerdir=$1/root,upperdir=$2/layer,workdir=$2/work,index=off,volatile" overlay "$root"
mount -t proc -o ro proc "$root/proc"
mount --mkdir --bind -o ro "$1/repository" "$root/srv/debian"
install <(printf '#!/bin/sh\nexit 101\n') "$root/usr/sbin/policy-rc.d"
in_root apt-get update -qq
in_root apt-get install -qy --no-install-recommends "${@:3}"
rm "$root/usr/sbin/policy-rc.d"
in_root systemctl disable docker.{service,socket} containerd mariadb.{service,socket} haproxy \
  podman.{service,socket} podman-{auto-update.{service,timer},clean-transient,restart} libvirtd libvirt-guests virtlogd
