#!/bin/sh
# Usage: disks.sh MIB ADDRESS
#
# Runs in each machine. Provides a disk that can fail, and an address in a second network. Both survive a reboot.
set -eu
install /host/lab-disk.sh /usr/local/sbin/lab-disk
lab-disk new 0 "$1"
cat >/etc/systemd/system/lab-disks.service <<END
[Unit]
After=lab-boot.service
Before=holdfast.service
[Service]
Type=oneshot
ExecStart=/usr/local/sbin/lab-disk restore
ExecStart=/usr/sbin/ip address replace $2 dev eth0
[Install]
WantedBy=multi-user.target
END
systemctl enable --now lab-disks.service
sync
