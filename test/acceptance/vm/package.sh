#!/bin/sh
# Run in each machine: Holdfast as an administrator installs it, from the packages that accept:package has made.
set -eu
# Debian 12 has no Node that is new enough; the image has one for accept:vm.
rm -f /usr/local/bin/node
apt-get install --yes --quiet --no-install-recommends /host/packages/*.deb </dev/null

grep -q haone /etc/hosts || printf '10.77.0.1 haone\n10.77.0.2 hatwo\n' >>/etc/hosts
install -D -m 644 /host/corosync.conf /etc/holdfast/corosync.conf
install -m 400 /host/authkey /etc/holdfast/authkey
install -m 644 /host/lab-mail.service /etc/systemd/system/lab-mail.service
# An emulated processor takes longer to compile than to interpret.
mkdir -p /etc/systemd/system/holdfast.service.d
printf '[Service]\nEnvironment=NODE_OPTIONS=--jitless\n' >/etc/systemd/system/holdfast.service.d/emulated.conf
systemctl daemon-reload
systemctl enable --now holdfast
sync
