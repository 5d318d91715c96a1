#!/bin/bash
# Usage: ipmi-chassis.sh get power | set power 0|1 | set reset|shutdown 1
#
# The chassis_control program of ipmi_sim, which responds to no request until this script has exited.
# Files in $MACHINE_DIRECTORY inject faults:
#   ipmi-delay  delays each request by the number of seconds in the file
#   ipmi-fail   makes each request fail
#   ipmi-stuck  acknowledges power commands without executing them
set -eu
directory=$MACHINE_DIRECTORY
switch() { "${0%/*}/switch.sh" "$directory" "$1" >>"$directory/bmc.log" 2>&1; }

# A machine that is started from here must not inherit ipmi_sim's socket. Bash reads this script from descriptor 255.
for path in /proc/$$/fd/*; do
  descriptor=${path##*/}
  if ((descriptor > 2 && descriptor < 255)); then exec {descriptor}>&-; fi
done

[ ! -e "$directory/ipmi-delay" ] || sleep "$(cat "$directory/ipmi-delay")"
[ ! -e "$directory/ipmi-fail" ] || { echo 'injected failure' && exit 1; }
[ ! -e "$directory/ipmi-stuck" ] || [ "$1" != set ] || exit 0
case $* in
  'get power') if switch status; then echo power:1; else echo power:0; fi ;;
  'set power 1') switch on ;;
  'set power 0' | 'set shutdown 1') switch off ;;
  'set reset 1') switch reset ;;
  *) echo "unsupported request: $*" && exit 1 ;;
esac
