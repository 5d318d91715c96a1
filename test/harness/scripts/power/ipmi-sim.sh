#!/bin/bash
# Usage: ipmi-sim.sh DIRECTORY start ADDRESS PORT [BMC_KEY]
#        ipmi-sim.sh DIRECTORY stop
#
# Runs OpenIPMI's ipmi_sim in the background, as the BMC of the machine in DIRECTORY (see switch.sh).
# BMC_KEY can have at most 19 characters, because ipmi_sim 2.0.33 drops the 20th.
set -eu
here=$(dirname "$(readlink -f "$0")")
. "$here/../priority.sh"
export MACHINE_DIRECTORY=$1
bmc=$1/bmc

if pid=$(cat "$bmc/pid" 2>/dev/null) && grep -qsF "$bmc/lan.conf" "/proc/$pid/cmdline"; then kill -KILL "$pid"; fi
# Stored users would override the configuration file.
rm -rf "$bmc"
[ "$2" = start ] || exit 0

mkdir -p "$bmc/state"
key=${5:+bmc_key \"$5\"}
cat >"$bmc/lan.conf" <<END
name "bmc"
set_working_mc 0x20
  startlan 1
    addr $3 $4
    priv_limit admin
    allowed_auths_callback none md2 md5 straight
    allowed_auths_user md2 md5 straight
    allowed_auths_operator md2 md5 straight
    allowed_auths_admin md2 md5 straight
    guid a123456789abcdefa123456789abcdef
    $key
  endlan
  chassis_control "$here/ipmi-chassis.sh"
  # number, enabled, name, password, highest privilege, session limit, authentication types
  user 1 false "" "" user 10 none md2 md5 straight
  user 2 true "admin" "secret" admin 10 none md2 md5 straight
  user 3 true "operator" "oppass" operator 10 none md2 md5 straight
  user 4 true "viewer" "viewpass" user 10 none md2 md5 straight
  user 7 true "pw16" "0123456789abcdef" admin 10 none md2 md5 straight
  user 8 true "onlyone" "one" admin 1 none md2 md5 straight
END
cat >"$bmc/cmd.emu" <<END
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr
sel_enable 0x20 1000 0x0a
sensor_add 0x20 0 0 35 0x6f event-only
sensor_set_event_support 0x20 0 0 enable scanning per-state 000000000001111 000000000000000 000000000001111 000000000000000
mc_enable 0x20
END
setsid ipmi_sim -n -c "$bmc/lan.conf" -f "$bmc/cmd.emu" -s "$bmc/state" </dev/null >>"$1/bmc.log" 2>&1 &
echo $! >"$bmc/pid"
for _ in {1..1200}; do
  if grep -qE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$4") " /proc/net/udp; then
    set_session_priority $!
    exit 0
  fi
  kill -0 $! 2>/dev/null || break
  sleep 0.05
done
echo "ipmi_sim is not listening on port $4: $(cat "$1/bmc.log")" >&2
exit 1
