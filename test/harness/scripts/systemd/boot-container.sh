# The rest of boot.sh for a host that shares this machine's kernel.
work=/run/site/$name.work root=/run/site/root

for path in /run/netns /run/systemd; do mount -t tmpfs tmpfs $path; done
mkdir -p "$work"
[ "$name" != "${VARIANT_HOST-}" ] || LAYERS=$VARIANT_LAYER:$LAYERS
mount -t overlay -o "lowerdir=$LAYERS,upperdir=$disk,workdir=$work,index=off,redirect_dir=on" overlay $root
[ -z "$DATA_DIRECTORY" ] || mount --mkdir -o loop "$disk.img" "$root$DATA_DIRECTORY"
[ -e $root/etc/hostname ] || chroot $root bash -s "$name" "$address" <"$here/first-boot.sh"

ip netns add host
ip link add "$name" type veth peer name eth0 address "02:78:00:00:00:0${address##*.}" netns host
[ "$CLIENT_NET" != true ] ||
  ip link add "$name-1" type veth peer name eth1 address "02:79:00:00:00:0${address##*.}" netns host
connect_links
[ ! -e "/run/site/$name.forward" ] || nsenter --net=/run/netns/host sysctl -q net.ipv4.ip_forward=1
# Unacknowledged TCP data keeps the network namespace of a dead host alive for minutes, and it would still answer ARP.
# This process survives the power cut. The next boot ends it with the cgroup.
env -u HOLDFAST_LAB_OUTLET setsid --fork sh -c "tail --pid $$ -s 0.1 -f /dev/null; ip link delete $name; ip link delete $name-1" &>/dev/null

# systemd-nspawn keeps /sys, /proc/sys and the SysRq trigger read-only, and exposes none of this machine's devices.
# It mounts /sys before it joins the network namespace, and sysfs shows the interfaces of the process that mounts it.
SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 SYSTEMD_NSPAWN_LOCK=0 exec nsenter --net=/run/netns/host \
  systemd-nspawn --boot --quiet --register=no --keep-unit \
  --directory=$root --machine="$name" --network-namespace-path=/run/netns/host \
  --capability=CAP_NET_ADMIN,CAP_IPC_LOCK --rlimit="RLIMIT_NOFILE=1024:$(ulimit -Hn)" \
  --console=read-only --link-journal=no --resolv-conf=off --timezone=off \
  --setenv="HOLDFAST_LAB_OUTLET=$HOLDFAST_LAB_OUTLET" \
  --bind-ro="$REPOSITORY:/srv/debian" --bind-ro="$PACKAGES:/srv/holdfast" --bind=/run/site/share:/srv/share
