# Sourced by the scripts of simulated machines, before they mount anything. Their first arguments are NAME ADDRESS SWITCH.
# Sets the host name and connects the machine to the bridge br0 in the network namespace SWITCH.
name=$1 address=$2 switch=$3
hostname "$name"
ip link set lo up
# The interface from the previous boot may still exist for a moment.
until ip link add eth0 type veth peer name "$name" netns "$switch"; do sleep 0.1; done
ip -n "$switch" link set "$name" master br0 up
ip address add "$address/24" dev eth0
ip link set eth0 up
