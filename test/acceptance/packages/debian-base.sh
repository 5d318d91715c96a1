#!/bin/bash
# debian-base.sh FOLDER ROOT: installs a minimal Debian 12 in the empty directory ROOT. The result of debootstrap is
# cached in FOLDER.
set -euo pipefail
folder="$1" root="$2"
archive="$folder/bookworm-minbase.tar"
if [ -e "$archive" ]; then
  tar -C "$root" -xf "$archive"
else
  debootstrap --variant=minbase bookworm "$root" >&2
  tar -C "$root" --numeric-owner -cf "$archive.$$" .
  mv "$archive.$$" "$archive"
fi
cp /etc/resolv.conf /etc/hosts "$root/etc/"
