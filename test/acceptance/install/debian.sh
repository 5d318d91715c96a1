#!/bin/bash
# debian.sh FOLDER PACKAGES ROOT…: creates a Debian 12 system with an SSH server in each ROOT, and installs PACKAGES
# there with apt, without network access. The downloaded system is cached in FOLDER. If PACKAGES is empty, the systems
# get Python for Ansible instead.
set -euo pipefail
folder="$1" packages="$2"
shift 2
archive="$folder/bookworm-ssh.tar" tools=(openssh-server sudo iproute2)
[ -n "$packages" ] || archive="$folder/bookworm-ansible.tar" tools+=(python3-apt)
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
  # Prevent packages from starting their services.
  printf '#!/bin/sh\nexit 101\n' >"$fresh/usr/sbin/policy-rc.d"
  chmod +x "$fresh/usr/sbin/policy-rc.d"
  enter "$fresh" apt-get update -q >&2
  enter "$fresh" apt-get install -q -y --no-install-recommends "${tools[@]}" >&2
  enter "$fresh" apt-get clean
  tar -C "$fresh" --numeric-owner --exclude='./dev/*' -cf "$archive.$$" .
  mv "$archive.$$" "$archive"
fi
for root in "$@"; do
  mkdir -p "$root"
  tar -C "$root" -xf "$archive"
  chmod 755 "$root"
  mknod -m 666 "$root/dev/null" c 1 3
  if [ -n "$packages" ]; then
    mkdir "$root/packages"
    cp "$packages"/*.deb "$root/packages/"
    enter "$root" sh -c 'apt-get install -q -y --no-install-recommends /packages/*.deb' >&2
  fi
  # Create a user who may use sudo, as Debian's installer does.
  enter "$root" useradd --create-home --groups sudo --shell /bin/bash anna
  enter "$root" sh -c 'echo anna:tea | chpasswd'
done
