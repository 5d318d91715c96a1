#!/bin/bash
# Usage: install.sh DISK…
#
# Installs the mock DRBD on a host, and makes the host's loop devices available as the DISKs.
set -euo pipefail
state=/srv/share/drbd
index=0
for disk; do
  number=$(stat -c %Hr:%Lr "$state/$index/$HOSTNAME")
  device=/dev/$(basename "$(readlink "/sys/dev/block/$number")")
  printf 'b %s 0600 - - - %s\nL %s - - - - %s\n' "$device" "$number" "$disk" "$device"
  index=$((index + 1))
done >/etc/tmpfiles.d/mock-drbd.conf
systemd-tmpfiles --create mock-drbd.conf

mkdir -p /etc/drbd.d /usr/lib/drbd
for program in drbdadm drbdsetup drbdmeta; do install $state/drbd.sh /usr/sbin/$program; done
for handler in fence unfence; do ln -sf /bin/false /usr/lib/drbd/crm-$handler-peer.9.sh; done
install <(printf '#!/bin/sh\n[ "$*" = drbd ]\n') /usr/local/sbin/modprobe
install <(printf '#!/bin/sh\n[ "$*" = "--field version drbd" ] && echo 9.2.0\n') /usr/local/sbin/modinfo
