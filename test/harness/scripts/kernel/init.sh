#!/bin/bash
# The first process of a host with its own kernel. Attaches the hardware, and starts systemd.
set -euo pipefail
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t tmpfs -o mode=755,nosuid,nodev tmpfs /run
mount --mkdir -t hostfs -o hostfs=/boot none /run/test-host
. /run/test-host/variables
for each in debian holdfast share; do mount --mkdir -t hostfs -o hostfs=/$each none /srv/$each; done

if [ ! -s /etc/hostname ]; then
  [ -z "$DATA_DIRECTORY" ] || echo "/dev/ubdd $DATA_DIRECTORY ext4 X-mount.mkdir 0 2" >>/etc/fstab
  bash "$(dirname "$0")/first-boot.sh" "$name" "$address"
  sync
fi

# The kernel's own interfaces cannot lose their carrier. They are hidden in a namespace, and bridged to eth0 and eth1.
number=${address##*.}
networks=(0)
[ "$CLIENT_NET" != true ] || networks+=(1)
ip netns add test-host
printf 'link set vec%s netns test-host\n' 0 1 2 | ip -batch -
{
  echo "address add 10.77.$number.1/24 dev vec2"
  echo 'link set vec2 up'
  for n in "${networks[@]}"; do
    echo "link add bridge$n up type bridge mcast_snooping 0"
    echo "link add cable$n up master bridge$n type veth peer name eth$n address 02:$((78 + n)):00:00:00:0$number netns 1"
    echo "link set vec$n up master bridge$n"
  done
} | ip -netns test-host -batch -
exec env -i /sbin/init
