#!/bin/bash
# Usage: image.sh DIRECTORY
#
# Builds the kernel, initramfs, base disk and SSH key of the virtual machines in DIRECTORY, unless they are up to date.
# The disk has Debian 12 and this machine's Node.js. Uses this machine's apt mirror, or HOLDFAST_DEBIAN_MIRROR.
set -euo pipefail
umask 022
here=$(dirname "$(readlink -f "$0")")
. "$here/../debian.sh"
image=$(readlink -m "$1")
work=$image/work
root=$work/root
node=$(node --print process.execPath)
# Pacemaker and Corosync are installed but disabled, because Holdfast must work on hosts that have them.
packages=(systemd-sysv dbus udev kmod iproute2 iputils-ping procps psmisc e2fsprogs xfsprogs openssh-server nftables
  busybox-static drbd-utils nfs-kernel-server corosync pacemaker pacemaker-cli-utils resource-agents libstdc++6
  etcd-server openssl)

# The kernel package is only unpacked, without the drivers for physical hardware.
add_kernel() {
  local package
  package=$(apt-cache depends linux-image-amd64 | awk '/Depends:/ { print $2 }')
  (cd "$work" && apt-get download -qq "$package" && dpkg-deb --extract ./*.deb kernel)
  version=$(ls "$work/kernel/lib/modules")
  local modules=$work/kernel/lib/modules/$version
  rm -rf "$modules"/kernel/{sound,drivers/{gpu,media,staging,isdn,usb,bluetooth,hwmon,iio,net/{wireless,ethernet}}}
  mkdir -p "$root/lib/modules"
  mv "$modules" "$root/lib/modules/"
  depmod --basedir "$root" "$version"
  # An emulated processor would spend many seconds of each boot on decompressing the kernel.
  python3 -c '
import lzma, sys
kernel = sys.stdin.buffer.read()
sys.stdout.buffer.write(lzma.LZMADecompressor().decompress(kernel[kernel.index(b"\xfd7zXZ\x00"):]))
' <"$work/kernel/boot/vmlinuz-$version" >"$image/vmlinux"
}

build_initramfs() {
  local tree=$work/initramfs module
  mkdir -p "$tree"/{bin,dev,root,modules}
  cp "$root/bin/busybox" "$tree/bin/"
  install "$here/guest/initramfs-init" "$tree/init"
  modprobe --dirname "$root" --set-version "$version" --show-depends --all \
    virtio_pci virtio_blk crc32c_generic ext4 virtio_net 9pnet_virtio 9p |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' |
    while read -r module; do
      cp "$module" "$tree/modules/"
      echo "${module##*/}" >>"$tree/modules/order"
    done
  (cd "$tree" && find . | cpio --create --format=newc --quiet) >"$image/initramfs"
}

configure_system() {
  install "$node" "$root/usr/local/bin/node"
  install "$here"/guest/lab-{boot,init} "$root/usr/local/sbin/"
  install -m 644 "$here/guest/lab-boot.service" "$root/etc/systemd/system/"
  mkdir "$root/host"
  echo '/dev/vda / ext4 rw,noatime 0 0' >"$root/etc/fstab"
  printf '127.0.0.1 localhost\n10.77.0.1 haone\n10.77.0.2 hatwo\n' >"$root/etc/hosts"
  # The machines have no route to a mirror or a name server.
  : >"$root/etc/apt/sources.list"
  sed -i 's/^hosts:.*/hosts: files/' "$root/etc/nsswitch.conf"
  rm -f "$root"/etc/{hostname,resolv.conf}
  systemctl --quiet --root="$root" enable lab-boot
  chroot "$root" systemctl --quiet disable pacemaker corosync drbd etcd nfs-server rpcbind
  # These units would only slow down the boot.
  systemctl --quiet --root="$root" mask {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim}.timer \
    {e2scrub_reap,getty@tty1,getty-static,logd,nfs-blkmap,modprobe@{dm_mod,drm,fuse,loop,efi_pstore}}.service \
    systemd-{binfmt,logind,modules-load,pstore,random-seed,update-utmp}.service rpcbind.socket nfs-client.target \
    {run-rpc_pipefs,sys-kernel-debug,sys-kernel-tracing,dev-mqueue,dev-hugepages}.mount
}

# With this key, root can log in to a machine from the host and from the other machine.
add_ssh_key() {
  rm -f "$image"/id_ed25519*
  ssh-keygen -q -t ed25519 -N '' -C holdfast-test -f "$image/id_ed25519"
  install -d -m 700 "$root/root/.ssh"
  install -m 600 "$image/id_ed25519" "$root/root/.ssh/"
  install -m 600 "$image/id_ed25519.pub" "$root/root/.ssh/authorized_keys"
  printf 'StrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\n' >"$root/root/.ssh/config"
  # The default key exchange takes seconds on an emulated processor.
  echo 'KexAlgorithms -sntrup*' >"$root/etc/ssh/sshd_config.d/emulated.conf"
}

digest=$(cat "$0" "$here"/guest/* | sha256sum)
! grep -qsxF "$digest" "$image/digest" || exit 0
rm -rf --one-file-system "$work" "$image"/{digest,base.ext4}
mkdir -p "$work"
bootstrap_debian bookworm "$root" "${packages[*]}"
add_kernel
build_initramfs
configure_system
add_ssh_key
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 -d "$root" "$image/base.ext4" 2G
rm -rf --one-file-system "$work"
echo "$digest" >"$image/digest"
