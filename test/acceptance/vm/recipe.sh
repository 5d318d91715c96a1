#!/bin/sh
# Runs in each machine. Installs the packages under test and the till, but creates no cluster.
set -eu
apt-get install --yes --quiet --no-install-recommends /host/packages/*.deb </dev/null
cat /host/known_hosts >>/root/.ssh/known_hosts
install -m 644 /host/till.mjs /opt/till.mjs
useradd --system --user-group --uid 900 till
cat >/etc/systemd/system/till.service <<'END'
[Service]
User=till
ExecStart=/usr/local/bin/node --jitless /opt/till.mjs --directory /srv/shop --listen 0.0.0.0:8080
[Install]
WantedBy=multi-user.target
END
# On an emulated processor, compiling JavaScript takes longer than interpreting it.
mkdir -p /etc/systemd/system/holdfast.service.d
printf '[Service]\nEnvironment=NODE_OPTIONS=--jitless\n' >/etc/systemd/system/holdfast.service.d/emulated.conf
# The SSH client in crm needs WebAssembly, which --jitless disables.
printf '#!/bin/sh\nunset NODE_OPTIONS\nexec /usr/sbin/crm "$@"\n' >/usr/local/sbin/crm
chmod 755 /usr/local/sbin/crm
systemctl daemon-reload
systemctl enable till.service
sync
