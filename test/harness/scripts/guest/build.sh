#!/bin/bash
# Usage: build.sh IMAGE IS_DEAF FILLED_MIB ADDRESS
#
# Creates the guest's raw disk. Needs a C compiler for x86.
set -euo pipefail
cd "$(dirname "$0")"
cc -m16 -march=i386 -Os -ffreestanding -fno-pie -fno-stack-protector -fno-strict-aliasing -fcf-protection=none \
  -nostdlib -static -Wl,--build-id=none,-z,noexecstack -T guest.ld \
  -DIS_DEAF="$2" -DFILLED_MIB="$3" -DADDRESS="${4//./,}" -o "$1" boot.s main.c network.c
truncate --size 16M "$1"
