#!/bin/bash
# Usage: first-boot.sh NAME ADDRESS
#
# Gives a new disk its identity. Runs in the host's root directory, with the variables of boot.sh.
set -euo pipefail
name=$1 address=$2
echo "$MACHINE_ID" >/etc/machine-id
# Debian's installer maps the host's own name to 127.0.1.1.
printf '127.0.0.1 localhost\n%s\n' "${ETC_HOSTS/$address /127.0.1.1 }" >/etc/hosts
configure_link() {
  if [ "$name" = "${VARIANT_HOST-}" ]; then
    printf '[Match]\nName=%s\n[Network]\nAddress=%s/24\n' "$1" "$2" >"/etc/systemd/network/10-$1.network"
  else
    printf 'auto %s\niface %s inet static\n  address %s/24\n' "$1" "$1" "$2" >>/etc/network/interfaces
  fi
}
: >/etc/network/interfaces
configure_link eth0 "$address"
[ "$CLIENT_NET" != true ] || configure_link eth1 "10.79.0.${address##*.}"
rm -f /etc/ssh/ssh_host_*
for type in ed25519 ecdsa; do
  ssh-keygen -q -N '' -C "root@$name" -t $type -f /etc/ssh/ssh_host_${type}_key
done
echo "$name" >/etc/hostname
