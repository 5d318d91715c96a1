#!/bin/sh
# A host for one agent: host.sh COMMAND… runs as the init process of new namespaces. It has an empty /run, and an
# interface eth0 in the network 10.79.0.0/24, which contains no other host.
set -eu
mount -t tmpfs tmpfs /run
install -d /run/lock
# On a real host, tmpfiles.d creates this directory.
if id postgres >/dev/null 2>&1; then install -d -o postgres -g postgres /run/postgresql; fi
mount -t sysfs sysfs /sys
ip link set lo up
ip link add eth0 type veth peer name far-end
echo 8 >/proc/sys/net/ipv4/conf/far-end/arp_ignore
ip link set far-end up
ip link set eth0 up
ip address add 10.79.0.1/24 dev eth0
# Do not use exec, because this shell must reap orphaned processes.
code=0
"$@" || code=$?
exit $code
