#!/bin/sh
# Usage: host.sh MIB
#
# Runs on each host. Installs the till, and a disk of this size that can fail. Its faults survive a reboot.
set -eu
install /srv/share/lab-disk.sh /usr/local/sbin/lab-disk
lab-disk new 0 "$1"
cat >/etc/systemd/system/lab-disks.service <<'END'
[Unit]
Before=holdfast.service
[Service]
Type=oneshot
ExecStart=/usr/local/sbin/lab-disk restore
[Install]
WantedBy=multi-user.target
END

install -m 644 /srv/share/till.mjs /opt/till.mjs
useradd --system --user-group --uid 900 till
cat >/etc/systemd/system/till.service <<'END'
[Service]
User=till
ExecStart=/usr/lib/holdfast/runtime/bin/node /opt/till.mjs --directory /srv/shop --listen 0.0.0.0:8080
[Install]
WantedBy=multi-user.target
END
systemctl enable --quiet lab-disks.service
