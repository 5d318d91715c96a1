#!/bin/bash
# Usage: machine.sh DIRECTORY create NUMBER DATA_DISK INIT
#        machine.sh DIRECTORY on|off|reset|status|unplug
#
# Controls one QEMU machine. DIRECTORY holds its state, and has the machine's name. The directories `image` and `share`
# must be next to it. The processor is emulated, so that the tests also run on hosts without nested virtualization.
# If DIRECTORY has a file named `broken`, the machine can be powered on, but its processor does not start.
set -eu
script=$(readlink -f "$0")
here=${script%/*}
. "$here/../priority.sh"
directory=$1
name=${directory##*/}
lab=${directory%/*}

create() {
  power_off
  rm -rf "$directory"
  mkdir -p "$directory"
  printf 'number=%q data_disk=%q init=%q\n' "$@" >"$directory/settings"
  qemu-img create -q -f qcow2 -F raw -b "$lab/image/base.ext4" "$directory/root.qcow2"
  # Connects the machine to ../power/switch.sh, and therefore to its BMC.
  ln -s "$script" "$directory/backend"
}

# Sets $pid. The command line is checked because the PID may have been reused, and is empty for a zombie.
is_on() {
  pid=$(cat "$directory/qemu.pid" 2>/dev/null) && grep -qszxF "$directory/qemu.pid" "/proc/$pid/cmdline"
}

power_on() {
  # The test and the BMC may both try to start the machine.
  exec 9>"$directory/lock"
  flock 9
  ! is_on || return 0
  . "$directory/settings"
  # QEMU reuses translated code only at the same address, so norandmaps makes programs start much faster.
  local kernel=(console=ttyS0 quiet loglevel=4 mitigations=off nokaslr norandmaps init_on_alloc=0 tsc=unstable no_timer_check
    cryptomgr.notests net.ifnames=0 panic=3 "lab.name=$name" "lab.address=10.77.0.$number/24" "lab_init=$init")
  local halted=()
  [ ! -e "$directory/broken" ] || halted=(-S)
  ip netns exec holdfast-vm qemu-system-x86_64 -daemonize -pidfile "$directory/qemu.pid" "${halted[@]}" \
    -machine q35 -cpu Nehalem -accel tcg,tb-size=256 -m 768 -nodefaults -no-user-config -display none \
    -kernel "$lab/image/vmlinux" -initrd "$lab/image/initramfs" -append "${kernel[*]}" \
    -drive "file=$directory/root.qcow2,if=none,id=root,format=qcow2" -device virtio-blk-pci,drive=root \
    -drive "file=$data_disk,if=none,id=data,format=raw,cache=none,file.locking=off" \
    -device virtio-blk-pci,drive=data,serial=shared1 \
    -netdev "tap,id=cable,ifname=tap$number,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=cable,id=nic,mac=52:54:00:77:00:0$number,romfile=" \
    -device virtio-rng-pci -device i6300esb -action watchdog=reset \
    -virtfs "local,path=$lab/share,mount_tag=host,security_model=none,readonly=on" \
    -chardev "file,id=console,path=$directory/console.log,append=on" -serial chardev:console \
    -qmp "unix:$directory/commands.sock,server=on,wait=off" -qmp "unix:$directory/events.sock,server=on,wait=off" 9>&-
  ! is_on || set_session_priority "$pid"
  setsid python3 "$here/qmp.py" "$directory/events.sock" </dev/null >>"$directory/qemu-events.log" 2>&1 9>&- &
}

power_off() {
  is_on || return 0
  kill -KILL "$pid"
  # QEMU holds its disks and its network port until its last thread has exited.
  for _ in {1..600}; do
    grep -qs '^State:.[^ZX]' "/proc/$pid"/task/*/status || return 0
    sleep 0.05
  done
  echo "QEMU (PID $pid) has not exited" >&2
  return 1
}

case $2 in
  create) create "${@:3}" ;;
  on) power_on ;;
  off) power_off ;;
  status) is_on ;;
  reset) python3 "$here/qmp.py" "$directory/commands.sock" system_reset ;;
  unplug) python3 "$here/qmp.py" "$directory/commands.sock" set_link '{"name": "nic", "up": false}' ;;
  *) echo "machine.sh: unknown command $2" >&2 && exit 2 ;;
esac
