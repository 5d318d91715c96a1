#!/bin/sh
# The init process of a temporary host: host.sh NAME ADDRESS SWITCH DIRECTORY PCS PACKAGE
# The host sees this machine's /usr, /etc and /var through overlays, so its changes end with it. DIRECTORY contains
# corosync.conf and authkey, PCS is the unpacked pcs package, and PACKAGE is Holdfast's Debian package. The host
# runs Holdfast from that package, and has none of Pacemaker's and Corosync's programs.
set -eu
[ $$ = 1 ] || { echo "host.sh must run in its own namespaces" >&2; exit 64; }
. "$(dirname "$0")/../../harness/scripts/network.sh"
directory=$4 pcs=$5 package=$6
ip address add "10.231.0.${address##*.}/24" dev eth0

mount --make-rprivate /
mount -t sysfs sysfs /sys
for path in /run /dev/shm /root; do mount -t tmpfs tmpfs $path; done
for path in usr etc var; do
  mkdir -p /run/overlay/$path/upper /run/overlay/$path/work
  mount -t overlay $path -o "lowerdir=/$path,upperdir=/run/overlay/$path/upper,workdir=/run/overlay/$path/work" /$path
done
mkdir -p /run/lock /run/resource-agents /var/log/pcsd /var/lib/pcsd
cp -a "$pcs/usr/." /usr/
rm -f /etc/corosync/corosync.conf

dpkg -L pacemaker pacemaker-cli-utils corosync | grep -E '^/usr/(s?bin|lib/pacemaker)/' | xargs rm -f
rm -rf /usr/lib/pacemaker /var/lib/pacemaker
dpkg --force-depends --force-unsafe-io --no-triggers --install "$package"
mkdir -p /etc/holdfast
cp "$directory/corosync.conf" "$directory/authkey" /etc/holdfast/
holdfastd --quiet
while :; do sleep 3600; done
