#!/bin/sh
# A simulated computer, run as process 1 of namespaces of its own: machine.sh NAME ADDRESS SWITCH PRODUCT FOLDER
# SWITCH is the network namespace whose bridge br0 it is plugged into. FOLDER is at /mnt; its part NAME is the
# machine's disk, and outlives a power cut. The checkout is at /media.
set -eu
. "$(dirname "$0")/../../../../test/harness/scripts/network.sh"
product=$4 folder=$5

mount --make-rprivate /
mount -t sysfs sysfs /sys
# Pacemaker resets a machine that it has lost control of: what it finds for that must not be this host's.
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
mount --bind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
mount --bind "$(dirname "$0")/../../../.." /media
mount --bind "$folder" /mnt
mount --bind /mnt/hosts /etc/hosts
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /dev/shm
install -d /run/lock /run/resource-agents
mount -t overlay agents -o lowerdir=/mnt/agents/sbin:/usr/sbin /usr/sbin
mount -t overlay agents -o lowerdir=/mnt/agents/ocf:/usr/lib/ocf/resource.d /usr/lib/ocf/resource.d
for place in etc/corosync var/lib var/log tmp; do
  mount --bind "/mnt/$name/$place" "/$place"
done
cd /

if [ "$product" = holdfast ]; then
  # As a service manager does: started anew unless it ended as it was told to.
  until /mnt/holdfast/sbin/holdfastd --quiet; do sleep 1; done
else
  install -d /var/lib/corosync /var/log/corosync /var/log/crmsh
  install -d -o hacluster -g haclient -m 750 /var/lib/pacemaker
  for part in cib pengine blackbox cores; do
    install -d -o hacluster -g haclient -m 750 "/var/lib/pacemaker/$part"
  done
  install -d -o hacluster -g haclient -m 770 /var/log/pacemaker
  corosync -f &
  until corosync-cmapctl -g totem.cluster_name >/dev/null 2>&1; do sleep 0.05; done
  PCMK_logfacility=none pacemakerd -f &
fi
while :; do sleep 3600; done
