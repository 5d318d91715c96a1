#!/bin/bash
# Usage: kernel.sh REPOSITORY DIRECTORY
#
# Writes Debian's kernel for real machines to DIRECTORY, with an initramfs that installs scenario.sh on the root disk.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
cd "$2"
for package in "$1"/{linux-image-[0-9]*,busybox-static_*}.deb; do dpkg-deb --extract "$package" packages; done
version=$(ls packages/usr/lib/modules | sort -V | tail -n 1)
# An emulated processor would spend many seconds on decompressing the kernel.
offset=$(LC_ALL=C grep -abom1 -P '\xfd7zXZ\x00|\x28\xb5\x2f\xfd' "packages/boot/vmlinuz-$version" | sed -n '1s/:.*//p')
tail -c "+$((offset + 1))" "packages/boot/vmlinuz-$version" >compressed
xz -dc --single-stream compressed >vmlinux 2>/dev/null || zstd -qdc compressed >vmlinux || [ -s vmlinux ]

mkdir -p tree/{bin,dev,root,modules}
cp packages/usr/bin/busybox tree/bin/
cp "$here/scenario.sh" tree/
depmod --basedir packages/usr "$version"
modprobe --dirname "$PWD/packages/usr" --set-version "$version" --show-depends --all virtio_pci virtio_blk crc32c_generic ext4 i6300esb |
  awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | nl -n rz |
  while read -r number module; do xz -dcf "$module" >"tree/modules/$number.ko"; done
install /dev/stdin tree/init <<'END'
#!/bin/busybox sh
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module"; done
until [ -e /dev/vda ]; do sleep 0.1; done
mount -t ext4 /dev/vda /root
echo haone >/root/etc/hostname
cp /scenario.sh /root/etc/rc.local
chmod +x /root/etc/rc.local
mount --move /dev /root/dev
exec switch_root /root /sbin/init
END
(cd tree && find . | cpio --create --format=newc --quiet) >initramfs
rm -r packages tree compressed
