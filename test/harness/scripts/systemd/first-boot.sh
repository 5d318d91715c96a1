#!/bin/bash
# Usage: first-boot.sh NAME ADDRESS
#
# Gives a new disk its identity. Runs in the host's root directory, with the variables of boot.sh.
set -euo pipefail
name=$1 address=$2
echo "$MACHINE_ID" >/etc/machine-id
# Debian's installer maps the host's own name to 127.0.1.1.
printf '127.0.0.1 localhost\n%s\n' "${ETC_HOSTS/$address /127.0.1.1 }" >/etc/hosts
printf 'auto eth0\niface eth0 inet static\n  address %s/24\n' "$address" >/etc/network/interfaces
[ "$CLIENT_NET" != true ] ||
  printf 'auto eth1\niface eth1 inet static\n  address 10.79.0.%s/24\n' "${address##*.}" >>/etc/network/interfaces
rm -f /etc/ssh/ssh_host_*
for type in ed25519 ecdsa; do
  ssh-keygen -q -N '' -C "root@$name" -t $type -f /etc/ssh/ssh_host_${type}_key
done
echo "$name" >/etc/hostname
