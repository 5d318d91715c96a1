#!/bin/bash
# Runs when the virtual machine has booted. Starts a node with the watchdog device, and later freezes its daemon.
set -e
exec >/dev/ttyS0 2>&1
trap 'journalctl -n 40 -u holdfast; echo "scenario: failed"' ERR
mkdir -p /etc/holdfast /etc/systemd/system/holdfast.service.d
cat >/etc/holdfast/corosync.conf <<'END'
totem {
  version: 2
  cluster_name: machine
  transport: udpu
}
nodelist {
  node {
    name: haone
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}
quorum {
  provider: corosync_votequorum
}
END
printf 'SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=20\n' >/etc/holdfast/sbd
# On an emulated processor, compiling JavaScript takes longer than interpreting it.
printf '[Service]\nEnvironment=NODE_OPTIONS=--jitless\n' >/etc/systemd/system/holdfast.service.d/emulated.conf
systemctl daemon-reload
systemctl start --no-block holdfast
timeout 300 sh -c 'until grep -qx active /sys/class/watchdog/watchdog0/state; do sleep 1; done'
echo "scenario: $(cat /sys/class/watchdog/watchdog0/identity) is armed"
sleep 40
echo 'scenario: freezing the daemon'
systemctl kill --signal STOP --kill-whom main holdfast
sleep 35
echo 'scenario: failed, because the machine is still running'
