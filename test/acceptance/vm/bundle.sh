# Sourced in each machine by the scripts in /host. Replaces Pacemaker with Holdfast's bundle, but does not start it.
rm -rf /usr/lib/holdfast
cp -a /host/holdfast /usr/lib/holdfast
# The image has Pacemaker's commands, which would contact a daemon that is not running.
for tool in /usr/lib/holdfast/bin/*; do rm -f "/usr/sbin/${tool##*/}"; done
ln -sf /usr/lib/holdfast/sbin/* /usr/sbin/
holdfast tools link

install -D -m 644 /host/corosync.conf /etc/holdfast/corosync.conf
if [ -e /host/authkey ]; then install -m 400 /host/authkey /etc/holdfast/authkey; fi
install -m 644 /host/*.service /etc/systemd/system/
systemctl daemon-reload
systemctl enable holdfast.service
