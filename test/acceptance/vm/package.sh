#!/bin/sh
# Runs in each machine, and installs the packages under test as an administrator would.
set -eu
# Debian 12 has no Node.js that is new enough. The image contains one for the other tests.
rm -f /usr/local/bin/node
apt-get install --yes --quiet --no-install-recommends /host/packages/*.deb </dev/null

install -D -m 644 /host/corosync.conf /etc/holdfast/corosync.conf
install -m 400 /host/authkey /etc/holdfast/authkey
install -m 644 /host/lab-mail.service /etc/systemd/system/lab-mail.service
# On an emulated processor, compiling JavaScript takes longer than interpreting it.
mkdir -p /etc/systemd/system/holdfast.service.d
printf '[Service]\nEnvironment=NODE_OPTIONS=--jitless\n' >/etc/systemd/system/holdfast.service.d/emulated.conf
systemctl daemon-reload
systemctl enable --now holdfast
sync
