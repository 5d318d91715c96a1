#!/bin/bash
# fresh-debian.sh PACKAGES SCRIPT: runs SCRIPT as root in a temporary Debian 12 system.
# The directory PACKAGES is available there as an apt source. The base system is cached.
set -euo pipefail
packages="$(realpath "$1")" script="$(realpath "$2")"
kept="${HOLDFAST_DEB_FOLDER:-/var/tmp/holdfast-deb}"
mkdir -p "$kept"
root="$(mktemp -d "$kept/root.XXXXXX")"
# --one-file-system: never remove files on a mounted filesystem.
trap 'rm -rf --one-file-system "$root"' EXIT
"$(dirname "$0")/debian-base.sh" "$kept" "$root"
# The system is temporary, so it does not need fsync.
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/unsafe-io"
mkdir "$root/packages"
cp "$packages"/*.deb "$root/packages/"
(cd "$root/packages" && dpkg-scanpackages --multiversion . >Packages 2>/dev/null)
echo 'deb [trusted=yes] file:/packages ./' >"$root/etc/apt/sources.list.d/holdfast.list"
cp "$script" "$root/script"
# The namespaces ensure that no mount or process is left behind.
unshare --mount --pid --fork --kill-child --uts --propagation private bash -c '
  mount --bind "$1" "$1" && mount -t proc proc "$1/proc" && mount -t tmpfs tmpfs "$1/run" && mount --rbind /dev "$1/dev"
  exec chroot "$1" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C.UTF-8 \
    DEBIAN_FRONTEND=noninteractive bash -euo pipefail /script' sh "$root"
