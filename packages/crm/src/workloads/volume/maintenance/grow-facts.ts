/** Measures the layers of a volume on one node: the backing disk, the DRBD device and the mounted filesystem. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { probeNode, type ProbeOutput } from '../../../change/nodes.ts';
import { type ConfiguredVolume, type Copy, PRINT_VOLUME_BYTES, selectVolume } from './pair.ts';

export type Layers = ConfiguredVolume & {
  readonly copy: Copy;
  readonly diskBytes: number;
  readonly volumeBytes: number;
  readonly hasInternalMetadata: boolean;
  /** Undefined if the disk is not a logical volume. */
  readonly lvm:
    | { readonly path: string; readonly extentBytes: number; readonly freeBytes: number }
    | undefined;
  /** Undefined unless a filesystem that can grow online is mounted from the device. */
  readonly filesystem:
    | { readonly bytes: number; readonly isWritable: boolean; readonly growCommand: string }
    | undefined;
};

/** Inspects `$device`. A read-only bind mount does not prevent growth, so a writable mount is preferred. */
export const PROBE_FILESYSTEM = String.raw`mounts() { findmnt --noheadings --first-only --source "$device" "$@"; }
type=$(mounts --output FSTYPE)
directory=$(LC_ALL=C.UTF-8 mounts --options rw --output TARGET)
printf 'type=%s\ndirectory=%s\n' "$type" "$directory"
case $type in
  ext[34]) require resize2fs; dumpe2fs -h "$device" | sed -n 's/^Block count: */blocks=/p; s/^Block size: */blocksize=/p' ;;
  xfs) require xfs_growfs; xfs_growfs -n "$directory" | sed -n 's/^data.*bsize=\([0-9]*\) *blocks=\([0-9]*\).*/blocksize=\1\nblocks=\2/p' ;;
  btrfs) require btrfs; btrfs filesystem show --raw "$directory" | sed -n "s|.*devid *\([0-9]*\) size \([0-9]*\) .* $device$|member=\1\nblocks=\2\nblocksize=1|p" ;;
esac`;

/** Takes the minor number, RESOURCE/VOLUME and the disk. lvs scans all disks, so it runs only for a logical volume. */
const PROBE = `${PRINT_VOLUME_BYTES}
drbdadm sh-md-idx "$2" | emit metadata
blockdev --getsize64 "$3" | emit disk
lsblk --noheadings --nodeps --raw --paths --output TYPE,NAME "$3" | while read -r type path; do
  [ "$type" != lvm ] || lvs --noheadings --units b --nosuffix --separator , --options lv_path,vg_extent_size,vg_free,pool_lv "$path" | emit lvm
done
device=/dev/drbd$1
${PROBE_FILESYSTEM}`;

export async function inspectLayers(
  copy: Copy,
  number: number | undefined,
): Promise<Result<Layers, string>> {
  const selected = selectVolume(copy, number);
  if (!selected.ok) return selected;
  const { volume, minor, disk } = selected.value;
  const args = [String(minor), `${copy.resource.name}/${volume}`, disk];
  const output = await probeNode(copy.node, PROBE, args);
  if (!output.ok) return output;
  const { first } = output.value;
  if (first('disk') === '')
    return fail(`${copy.node.name}: the size of ${disk} cannot be read; see lsblk there`);
  const [path = '', extent, free, pool = ''] = first('lvm').split(',');
  // A thin volume takes no space from its volume group.
  const freeBytes = pool === '' ? Number(free) : Infinity;
  return ok({
    ...{ volume, minor, disk, copy },
    diskBytes: Number(first('disk')),
    volumeBytes: Number(first('bytes')),
    hasInternalMetadata: first('metadata') === 'internal',
    lvm: path === '' ? undefined : { path, extentBytes: Number(extent), freeBytes },
    filesystem: readFilesystem(output.value, `/dev/drbd${minor}`),
  });
}

export function readFilesystem({ first }: ProbeOutput, device: string): Layers['filesystem'] {
  const directory = first('directory');
  const growCommand = new Map([
    ['ext3', shellLine('resize2fs', device)],
    ['ext4', shellLine('resize2fs', device)],
    ['xfs', shellLine('xfs_growfs', '-d', directory)],
    [
      'btrfs',
      shellLine('btrfs', 'filesystem', 'resize', `${first('member') || '1'}:max`, directory),
    ],
  ]).get(first('type'));
  if (growCommand === undefined) return undefined;
  const bytes = Number(first('blocks')) * Number(first('blocksize'));
  return { bytes, isWritable: directory !== '', growCommand };
}
