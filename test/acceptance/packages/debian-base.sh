#!/bin/bash
# debian-base.sh FOLDER ROOT: puts a minimal Debian 12 into the empty folder ROOT. What debootstrap has made is kept in
# FOLDER for the next time.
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
