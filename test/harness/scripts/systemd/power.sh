#!/bin/bash
# Usage: power.sh NAME ADDRESS LAB_COMMAND…
#
# Runs while a host has power: boots it again after a reboot, and tells the lab when it has powered itself off.
REBOOTED=133
while
  unshare --mount bash "$(dirname "$0")/boot.sh" "$1" "$2"
  [ $? = $REBOOTED ]
do :; done
# The request must outlive the host's processes, which the lab finds by their mark and process group.
exec env -u HOLDFAST_LAB_OUTLET setsid --fork "${@:3}" /run/site/lab.json press "$1" off
