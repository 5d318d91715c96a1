#!/bin/bash
# debian.sh FOLDER PACKAGES ROOT…: a fresh Debian 12 with an ssh server in each ROOT, and PACKAGES installed there with
# apt, without a network. What debootstrap and Debian's mirror gave is kept in FOLDER for the next time.
set -euo pipefail
folder="$1" packages="$2"
shift 2
archive="$folder/bookworm-ssh.tar"
enter() {
  root="$1"
  shift
  chroot "$root" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive "$@"
}
mkdir -p "$folder"
if [ ! -e "$archive" ]; then
  fresh="$(mktemp -d "$folder/fresh.XXXXXX")"
  trap 'rm -rf --one-file-system "$fresh"' EXIT
  "$(dirname "$0")/../packages/debian-base.sh" "$folder" "$fresh"
  # Nothing is started while it is installed.
  printf '#!/bin/sh\nexit 101\n' >"$fresh/usr/sbin/policy-rc.d"
  chmod +x "$fresh/usr/sbin/policy-rc.d"
  enter "$fresh" apt-get update -q >&2
  enter "$fresh" apt-get install -q -y --no-install-recommends openssh-server sudo iproute2 >&2
  enter "$fresh" apt-get clean
  tar -C "$fresh" --numeric-owner --exclude='./dev/*' -cf "$archive.$$" .
  mv "$archive.$$" "$archive"
fi
for root in "$@"; do
  mkdir -p "$root"
  tar -C "$root" -xf "$archive"
  mknod -m 666 "$root/dev/null" c 1 3
  mkdir "$root/packages"
  cp "$packages"/*.deb "$root/packages/"
  enter "$root" sh -c 'apt-get install -q -y --no-install-recommends /packages/*.deb' >&2
  # Somebody who may use sudo, as Debian's installer leaves it.
  enter "$root" useradd --create-home --groups sudo --shell /bin/bash anna
  enter "$root" sh -c 'echo anna:tea | chpasswd'
done
