#!/bin/bash
# Usage: variant.sh IMAGE DIRECTORY
#
# Writes DIRECTORY/layer, in which rust-coreutils, sudo-rs and systemd-networkd replace GNU coreutils, sudo and ifupdown.
# The programs themselves are replaced, so a caller's PATH makes no difference. GNU's get the prefix "gnu".
set -euo pipefail
umask 022
root=$1/root layer=$2/layer
mkdir "$layer"
for package in "$1"/repository/{rust-coreutils,sudo-rs}_*.deb; do dpkg-deb --extract "$package" "$layer"; done

for program in "$layer"/usr/lib/cargo/bin/coreutils/*; do
  name=${program##*/}
  for directory in /usr/bin /usr/sbin; do
    grep -qxF "$directory/$name" "$root/var/lib/dpkg/info/coreutils.list" || continue
    mkdir -p "$layer$directory"
    cp -a "$root$directory/$name" "$layer$directory/gnu$name"
    ln -s /usr/bin/coreutils "$layer$directory/$name"
  done
done

chmod 4755 "$layer/usr/lib/cargo/bin/sudo"
ln -s /usr/lib/cargo/bin/sudo "$layer/usr/bin/sudo"

units=$layer/etc/systemd/system
mkdir -p "$units"/{multi-user,network-online}.target.wants
ln -s /dev/null "$units/networking.service"
ln -s /usr/lib/systemd/system/systemd-networkd.service "$units/multi-user.target.wants/"
ln -s /usr/lib/systemd/system/systemd-networkd-wait-online.service "$units/network-online.target.wants/"
