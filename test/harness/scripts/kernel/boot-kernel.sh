# The rest of ../systemd/boot.sh for a host with its own kernel. Tests run their commands through an SSH connection on
# a third link, which the host's programs cannot see, so that it also works while the host's networks are cut.
number=${address##*.}
group=/sys/fs/cgroup/$name/payload
console=/run/site/$name.console
# Only this directory is visible to the kernel's hostfs.
outer=/mnt/outer

mkdir "$group"
echo 0 >"$group/cgroup.procs"
mount -t tmpfs -o huge=always tmpfs /mnt 2>/dev/null || mount -t tmpfs tmpfs /mnt
mount --mkdir --bind -o ro "$REPOSITORY" $outer/debian
mount --mkdir --bind -o ro "$PACKAGES" $outer/holdfast
mount --mkdir --bind /run/site/share $outer/share
mkdir $outer/boot
ssh-keygen -q -N '' -t ed25519 -f $outer/boot/key
declare -p name address MACHINE_ID ETC_HOSTS CLIENT_NET DATA_DIRECTORY >$outer/boot/variables

for link in "$name" "$name"-{1,2}; do ip tuntap add "$link" mode tap; done
connect_links
ip address add "10.77.$number.254/24" dev "$name-2"
ip link set "$name-2" up
shared_disk=/run/site/shared-disk
for each in "$disk"/{test,second}-disk $shared_disk; do [ -e "$each" ] || truncate -s "${DISK_MIB}M" "$each"; done

while :; do
  rm -f "$console"
  ssh -F none -q -N -M -S "$console" -i $outer/boot/key -o BatchMode=yes -o ConnectTimeout=10 \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "root@10.77.$number.1" </dev/null || sleep 0.5
done &

# Without gro=1, large frames are dropped, and TCP crawls.
arguments=(mem=1280M seccomp=on noreboot uml_dir=/mnt "hostfs=$outer" con=null ssl=null 'con0=null,fd:1' loglevel=5
  "ubd0=$disk/root.cow,$ROOT_DISK" "ubd1=$disk/test-disk" "ubd2=$disk/second-disk" ${DATA_DIRECTORY:+"ubd3=$disk.img"}
  "ubd4c=$shared_disk" "vec0:transport=tap,gro=1,ifname=$name" "vec1:transport=tap,gro=1,ifname=$name-1"
  "vec2:transport=tap,gro=1,ifname=$name-2,mac=02:77:00:00:00:0$number"
  root=/dev/ubda rw init=/usr/local/lib/test-host/init.sh)
ulimit -c 0
# A kernel that is starved of CPU time appears dead to its peer. It takes turns with its processes, which is faster on
# one core. It needs its own session, because it signals its process group when it exits.
session='. "$0"; set_session_priority self; exec "$@"'
TMPDIR=/mnt nice -n -10 taskset -c $(((FIRST_CORE + number) % $(nproc))) unshare --pid --fork --kill-child --mount-proc \
  sh -c 'setsid "$@"; exit' - sh -c "$session" "$here/../priority.sh" "$KERNEL" "${arguments[@]}" </dev/null 2>&1 |
  tee /mnt/output || true

case $(tail -n 200 /mnt/output) in
  # A real machine also stays dead until its power is cycled.
  *'Kernel panic'*) exec sleep infinity ;;
  *'reboot: Power '* | *'reboot: System halted'*) exit 0 ;;
  *) exit 133 ;;
esac
