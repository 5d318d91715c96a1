#!/bin/bash
set -euo pipefail
as --32 --defsym "DEAF=$2" -o "$1.o" "$(dirname "$0")/boot.s"
objcopy -O binary -j .text "$1.o" "$1"
truncate --size 16M "$1"
