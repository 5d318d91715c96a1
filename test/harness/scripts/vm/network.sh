#!/bin/bash
# Usage: network.sh create|delete|cut|restore
#
# Manages the virtual machines' network: a bridge in its own namespace, on which the host has the address 10.77.0.254.
# `cut` drops the frames between the machines, but not those between a machine and the host.
set -eu
namespace=holdfast-vm

case $1 in
  create)
    "$0" delete
    ip netns add $namespace
    ip -n $namespace link set lo up
    ip -n $namespace link add switch up type bridge forward_delay 0
    ip -n $namespace address add 10.77.0.254/24 dev switch
    for port in tap1 tap2; do
      ip -n $namespace tuntap add $port mode tap
      ip -n $namespace link set $port master switch up
    done
    ;;
  delete) [ ! -e /run/netns/$namespace ] || ip netns delete $namespace ;;
  cut)
    ip netns exec $namespace nft 'add table bridge lab
      add chain bridge lab cut { type filter hook forward priority 0; }
      add rule bridge lab cut ether daddr != ff:ff:ff:ff:ff:ff drop'
    ;;
  restore) ip netns exec $namespace nft flush ruleset ;;
  *) echo "network.sh: unknown command $1" >&2 && exit 2 ;;
esac
