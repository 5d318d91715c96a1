#!/bin/sh
# Runs in each machine. `begin NAME` replaces the cluster state with the state that 0.1.0 wrote, and `end` restores
# the original.
set -eu
aside=/var/tmp/aside
systemctl stop holdfast
case "$1" in
  begin)
    mkdir "$aside"
    mv /etc/holdfast "$aside/etc"
    mv /var/lib/holdfast "$aside/state"
    cp -r "/host/released/state/$2" /var/lib/holdfast
    install -D -m 644 /host/released/corosync.conf /etc/holdfast/corosync.conf
    install -m 755 /host/released/fence_folder /usr/sbin/
    ;;
  end)
    rm -r /etc/holdfast /var/lib/holdfast
    mv "$aside/etc" /etc/holdfast
    mv "$aside/state" /var/lib/holdfast
    rmdir "$aside"
    ;;
esac
systemctl start holdfast
