#!/bin/sh
# Scenarios for ocf:holdfast:filesystem and ocf:heartbeat:Filesystem. See common.sh.
. "$(dirname "$0")/common.sh"
M=$D/mnt
mkdir $M $D/other $D/source
truncate -s 16M $D/image && mkfs.ext4 -q $D/image || exit 2
DEVICE=$D/image TYPE=ext4 EXTRA=

agent() { call "$1" device=$DEVICE directory=$M fstype=$TYPE users_timeout=1s $EXTRA; }
attach() {
  LOOP=$(losetup --find --show $D/image) || exit 2
  DEVICE=$LOOP
  # A device that is still mounted is detached when the namespace ends.
  trap 'losetup --detach $LOOP' EXIT
}
started() { attach; agent start; }
as_bind() { DEVICE=$1 TYPE=none EXTRA=options=${2:-bind}; }
is_mounted() { grep -q " $M " /proc/self/mountinfo; }
is_free() { perl -MFcntl -e 'sysopen(F, shift, O_RDONLY | O_EXCL) or exit 1' $LOOP; }
is_found() { agent monitor; [ $? != 7 ]; }
releases() { agent stop && is_free; }
# background COMMAND: runs a shell command that ends with "exec sleep 700", and waits until it gets there.
background() { sh -c "$1" & last=$!; await grep -qs '^sleep' /proc/$last/cmdline || exit 2; }

# Scenarios
plain_device() { started && agent monitor && releases; }
mounted_by_hand() { attach; mount $LOOP $M && agent monitor && releases; }
user_ignores_sigterm() { started && background "cd $M; trap '' TERM; exec sleep 700" && releases; }
deleted_open_file() { started && background "exec 3>$M/file; rm $M/file; exec sleep 700" && releases; }
running_executable() { started && cp /usr/bin/sleep $M && background "PATH=$M; exec sleep 700" && releases; }
mapped_file() {
  started && cp "$(ldd /usr/bin/sleep | awk '/libc\./ { print $3 }')" $M || return
  background "LD_LIBRARY_PATH=$M exec sleep 700" && releases
}
bound_socket() {
  started || return
  perl -MSocket -e 'socket(S, AF_UNIX, SOCK_STREAM, 0); bind(S, pack_sockaddr_un(shift)); sleep 700' $M/socket &
  await test -S $M/socket && releases
}
without_fuser() { mount --bind /dev/null "$(command -v fuser)"; started && background "cd $M; exec sleep 700" && releases; }
submount() { started && mkdir $M/sub && mount -t tmpfs tmpfs $M/sub && releases; }
covered() { started && mount -t tmpfs tmpfs $M && is_found && releases; }
covered_parent() {
  M=$D/other/mnt
  mkdir $M && started && mount -t tmpfs cover $D/other || return
  { ! agent stop || is_free; } && mountpoint -q $D/other
}
image_file() { EXTRA=options=loop; agent start && agent monitor && agent stop && ! is_mounted && [ -z "$(losetup -j $D/image)" ]; }
image_mounted_by_hand() { EXTRA=options=loop; mount -o loop $D/image $M && agent monitor && agent stop && ! is_mounted; }
bound_elsewhere() { started && mount --bind $M $D/other && releases; }
mounted_elsewhere_only() { attach; mount $LOOP $D/other && is_found && releases; }
copy_in_namespace() { started && background 'exec unshare -m -n sleep 700' && releases && is_alive $last; }
user_in_namespace() { started && background "cd $M; exec unshare -m sleep 700" && releases; }
lazily_unmounted() { started && background "cd $M; exec sleep 700" && umount -l $M && is_found && releases; }
loop_device_inside() {
  started && truncate -s 1M $M/inner && inner=$(losetup --find --show $M/inner) || return
  ! agent stop && grep -q "$inner" $D/output
  named=$?
  losetup --detach "$inner"
  return $named
}
foreign_mount() { attach; mount -t tmpfs foreign $M && ! is_found && agent stop && is_mounted; }
foreign_mount_at_bind() { as_bind $D/source; mount -t tmpfs foreign $M && ! is_found && agent stop && is_mounted; }
bystander_under_mount_point() {
  background "cd $M; exec sleep 700"; bystander=$last
  started && background "cd $M; exec sleep 700" && releases && is_alive $bystander
}
bystander_in_bind_source() {
  as_bind $D/source
  background "cd $D/source; exec sleep 700"; bystander=$last
  agent start && background "cd $M; exec sleep 700" && agent stop && ! is_mounted && is_alive $bystander
}
submount_of_bind_source() {
  mount -t tmpfs tmpfs $D/source && mount --make-shared $D/source && mkdir $D/source/sub && mount -t tmpfs tmpfs $D/source/sub || exit 2
  as_bind $D/source rbind
  agent start && agent stop && ! is_mounted && mountpoint -q $D/source/sub
}
second_resource_on_device() { started && M=$D/other RESOURCE=other agent start && agent stop && ! is_mounted && mountpoint -q $D/other; }
writable_clone() { attach; EXTRA='CRM_meta_clone=0 CRM_meta_clone_max=2'; ! agent start && ! is_mounted; }
ext4_stopped_writing() {
  EXTRA=options=errors=remount-ro
  started && echo test >"/sys/fs/ext4/${LOOP##*/}/trigger_fs_error" || return
  await sh -c "! touch $M/file 2>/dev/null" && ! agent monitor
}
full_disk() {
  started || return
  cat /dev/zero >$M/fill 2>/dev/null; sync $M/fill; cat /dev/zero >$M/rest 2>/dev/null
  OCF_CHECK_LEVEL=20 OCF_RESKEY_CRM_meta_interval=10000 agent monitor
}
reload_drops_read_only() { EXTRA=options=ro; started && EXTRA= && { agent reload-agent || { agent stop && agent start; }; } && touch $M/file; }

"$SCENARIO" || exit 1
