#!/bin/sh
# Usage: switch.sh DIRECTORY on|off|reset|status
#
# The power switch that the third-party BMC simulators operate. `status` exits with 0 if the power is on.
# If DIRECTORY has a program named `backend`, that program switches a machine. Otherwise, the state is only a file.
set -eu
[ "$2" = status ] || echo "$(date +%s) $2" >>"$1/power-requests.log"
[ ! -e "$1/backend" ] || exec "$1/backend" "$@"
case $2 in
  on | reset) rm -f "$1/off" ;;
  off) : >"$1/off" ;;
  status) [ ! -e "$1/off" ] ;;
  *) echo "switch.sh: unknown command $2" >&2 && exit 2 ;;
esac
