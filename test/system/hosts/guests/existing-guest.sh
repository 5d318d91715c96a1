#!/bin/bash
# Usage: existing-guest.sh NAME
#
# Starts a guest with UEFI, a TPM, a backing file, a pool volume, a CD-ROM, a snapshot and autostart. It has no
# operating system, so it ignores the request to shut down.
set -euo pipefail
mkdir -p '/srv/old disks' /srv/pool
cd '/srv/old disks'
head -c 3000320 /dev/urandom >base.img
qemu-img create -q -f qcow2 -F raw -b base.img 'system.qcow2'
truncate -s 1M /srv/share/tools.iso
virsh pool-define-as old dir --target /srv/pool
virsh pool-start old
virsh vol-create-as old data 8M --format qcow2
qemu-io -c 'write -P 7 1M 1M' /srv/pool/data
virsh define /dev/stdin <<END
<domain type='qemu'>
  <name>$1</name>
  <memory unit='MiB'>128</memory>
  <os firmware='efi'><type arch='x86_64' machine='q35'>hvm</type></os>
  <features><acpi/></features>
  <devices>
    <disk type='file'><driver type='qcow2'/><source file='$PWD/system.qcow2'/><target dev='sda' bus='sata'/></disk>
    <disk type='volume'><driver type='qcow2'/><source pool='old' volume='data'/><target dev='vdb'/></disk>
    <disk type='file' device='cdrom'><source file='/srv/share/tools.iso'/><target dev='sdc' bus='sata'/></disk>
    <tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>
    <graphics type='vnc' passwd='sesame'><listen type='none'/></graphics>
  </devices>
</domain>
END
virsh snapshot-create-as "$1" 'before update' --disk-only --diskspec vdb,snapshot=no
virsh autostart "$1"
virsh start "$1"
