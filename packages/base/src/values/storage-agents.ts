/** Recognizes the agents and units that provide a block device. */

const BLOCK_STORAGE =
  /^(volume|drbd.*|lvm.*|iscsi|crypt|mdraid|raid1|zfs|rbd|.*(disk|ebs|volume|pd-move).*|(systemd-cryptsetup|open-iscsi).*)$/i;

export function isBlockStorageAgent({ type }: { readonly type: string }): boolean {
  return BLOCK_STORAGE.test(type);
}
