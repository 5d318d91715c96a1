#!/bin/sh
# The init process of a simulated machine with its own namespaces: machine.sh NAME ADDRESS SWITCH PRODUCT FOLDER
# SWITCH is the network namespace that contains the bridge br0. FOLDER is mounted at /mnt. Its subdirectory NAME is the
# machine's disk, which survives a power loss. The checkout is mounted at /media.
set -eu
product=$4 folder=$5
# All machines share the host's CPUs, so a benchmark postpones a boot that would disturb a measurement.
while [ -e "$folder/postpone-boot" ]; do sleep 0.5; done
# Open TCP connections can keep the network of the previous boot alive.
ip -n "$3" link delete "$1" 2>/dev/null || true
. "$(dirname "$0")/../../../../test/harness/scripts/network.sh"

mount --make-rprivate /
mount -t sysfs sysfs /sys
# Pacemaker resets a machine after a fatal error, so it must not reach the reset mechanisms of the real host.
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
mount --bind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
mount --bind "$(dirname "$0")/../../../.." /media
mount --bind "$folder" /mnt
mount --bind /mnt/hosts /etc/hosts
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /dev/shm
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
install -d /run/lock /run/resource-agents /run/systemd
# This is a container, so the daemon must not mistake it for the host, which may be a virtual machine without a clock.
echo other >/run/systemd/container
! id postgres >/dev/null 2>&1 || install -d -o postgres -g postgres /run/postgresql
mount -t overlay agents -o lowerdir=/mnt/agents/sbin:/usr/sbin /usr/sbin
mount -t overlay agents -o lowerdir=/mnt/agents/ocf:/usr/lib/ocf/resource.d /usr/lib/ocf/resource.d
for place in etc/corosync var/lib var/log tmp; do
  mount --bind "/mnt/$name/$place" "/$place"
done
cd /

if [ "$product" = holdfast ]; then
  # Restart the daemon unless it exits cleanly, as a service manager does.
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
