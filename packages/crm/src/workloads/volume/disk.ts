/** Inspects a block device without changing it: its size, its users and its content. */
import { fail, ok, type Result } from '@holdfast/base';
import { HAS_METADATA } from '@holdfast/drbd';
import { probeNode, type ProbeOutput, type RecipeNode } from '../../change/nodes.ts';
import { decodeEscapes, FIND_USERS, readUses } from './disk-users.ts';
import type { StepKind } from '../common/workload.ts';

export type DiskSignature = {
  readonly type: string;
  readonly label: string;
  readonly uuid: string;
};

export type DiskFacts = {
  readonly node: string;
  /** The path that the user gave. */
  readonly path: string;
  /** A path that still refers to this disk after a reboot, if the host has one. */
  readonly stablePath: string;
  /** The kernel's name for the device, and all symbolic links to it. */
  readonly aliases: readonly string[];
  readonly sizeBytes: number;
  readonly sectorBytes: number;
  readonly wwn: string;
  /** Reasons why the disk cannot be used now, such as `is mounted on /srv`. */
  readonly uses: readonly string[];
  readonly signatures: readonly DiskSignature[];
  /** A description of each partition. */
  readonly partitions: readonly string[];
  /** The names by which /etc/fstab may refer to the partitions. */
  readonly partitionNames: readonly string[];
  /** The result of the search for nonzero bytes. `sampled` means that only parts of the disk were read. */
  readonly scan: 'data' | 'blank' | 'sampled';
  /** The size of an ext2, ext3, ext4 or XFS filesystem, or 0 if there is none. */
  readonly filesystemBytes: number;
  /** The smallest size that resize2fs accepts for the filesystem, or 0 if it is unknown. */
  readonly minimumBytes: number;
  /** Whether the node has the programs that create, inspect and check ext2, ext3 and ext4 filesystems. */
  readonly hasExtTools: boolean;
  /** The parts of the filesystem that are on other devices, such as `an external journal`. */
  readonly externalParts: readonly string[];
  /** Whether multipath is installed with a blacklist that does not cover DRBD's devices. */
  readonly isDrbdOpenToMultipath: boolean;
  readonly checksum: string;
  /** A random number for marking new metadata on this disk, as 16 hexadecimal digits. */
  readonly mark: string;
};

/** Covers the size, the identity of the device, and both ends of the disk, where all signatures are stored. */
const CHECKSUM = `size=$(blockdev --getsize64 "$1")
identity=$({ lsblk --noheadings --nodeps --output MAJ:MIN,WWN,SERIAL "$1"; cat "$whole/diskseq"; } 2>/dev/null | cksum | cut -d ' ' -f 1)
echo "checksum=$size-$identity-$({ head -c 1048576 "$1"; dd if="$1" bs=1M iflag=skip_bytes skip=$((size > 1048576 ? size - 1048576 : 0)) status=none; } | cksum | cut -d ' ' -f 1)"`;

/** Reads the whole disk if that takes less than 10 s, and otherwise 64 evenly spaced samples and the last MiB. */
const SCAN = `timeout 10 cmp -s -n "$size" "$device" /dev/zero
case $? in
  0) echo scan=blank ;;
  124)
    nonzero=$({
      for index in $(seq 0 63); do dd if="$device" bs=64K count=1 skip=$((size / 65536 * index / 64)) status=none; done
      dd if="$device" bs=1M iflag=skip_bytes skip=$((size - 1048576)) status=none
    } | tr -d '\\0' | wc -c)
    [ "$nonzero" != 0 ] || echo scan=sampled ;;
esac`;

/** A pattern that starts with `!` excludes the devices that it does not match. */
const MULTIPATH_BLACKLIST = String.raw`if settings=$(timeout 30 multipath -t 2>/dev/null); then
  printf '%s\n' "$settings" | sed -n '/^blacklist {/,/^}/s/^[[:space:]]*devnode "\(.*\)"/\1/p' | sed 's/^!/-ve /; t; s/^/-e /' |
    while read -r option pattern; do echo drbd0 | grep -E "$option" "$pattern"; done | grep -q . || echo unlisted=yes
fi`;

const INSPECT = `require find blockdev lsblk wipefs blkid cmp timeout
[ -b "$1" ] || exit 0
${FIND_USERS}
${CHECKSUM}
echo "size=$size"
blockdev --getss "$device" | emit sector
lsblk --noheadings --nodeps --output WWN "$device" | emit wwn
signatures=$(wipefs --no-act --parsable --noheadings --output TYPE,UUID,LABEL "$device") || exit 1
echo "$signatures" | grep -q ^drbd, || ! ${HAS_METADATA} || signatures="$signatures
drbd,,"
echo "$signatures" | emit signature
od -An -tx1 -N8 /dev/urandom | tr -d ' ' | emit mark
${MULTIPATH_BLACKLIST}
case $signatures in *btrfs,*) od -An -tu8 --endian=little -j65672 -N8 "$device" | emit btrfsdevices ;; esac
case $signatures in *dos,* | *gpt,*) partx --noheadings --raw --output NR,START,SIZE "$device" ;; esac |
while read -r number start length; do
  blkid -p -O $((start * 512)) -o export -s UUID -s LABEL "$device" | grep -v ^DEVNAME | emit member
  echo "partition=$number: $length $(blkid -p -O $((start * 512)) -o value -s TYPE -s LABEL "$device" | tr '\\n' ' ')"
done
lsblk --noheadings --raw --paths --output NAME,PARTUUID "$device" | sed '1d; s/ / PARTUUID=/' | tr ' ' '\\n' | emit member
has mkfs.ext4 && has dumpe2fs && has e2fsck && has resize2fs && echo exttools=yes
dumpe2fs -h "$device" 2>/dev/null | sed -n 's/^Block count: */blocks=/p; s/^Block size: */blocksize=/p; s/^Journal UUID: */journal=/p'
case $signatures in *ext[234]*) resize2fs -P "$device" 2>/dev/null | sed -n 's/^Estimated minimum.*: */minimum=/p' ;; esac
[ "$(head -c 4 "$device" | tr -d '\\0')" != XFSB ] || od -An -v -tx1 -w52 -j4 -N52 "$device" | tr -d ' ' | emit xfs
[ -z "$signatures" ] || exit 0
${SCAN}`;

export async function inspectDisk(
  node: RecipeNode,
  path: string,
): Promise<Result<DiskFacts, string>> {
  const output = await probeNode(node, INSPECT, [path]);
  if (!output.ok) return output;
  return output.value.first('device') === ''
    ? fail(`${node.name}: ${path} is not a block device; run lsblk there to list the disks`)
    : ok(readDiskFacts(node.name, path, output.value));
}

export async function verifyDiskUnchanged(
  node: RecipeNode,
  {
    path,
    checksum,
    isBlank = false,
  }: Pick<DiskFacts, 'path' | 'checksum'> & { readonly isBlank?: boolean },
): Promise<Result<undefined, string>> {
  const output = await probeNode(node, `${FIND_USERS}\n${CHECKSUM}\n${isBlank ? SCAN : ''}`, [
    path,
  ]);
  if (!output.ok) return output;
  const [use] = readUses(output.value);
  if (use !== undefined) return fail(`${node.name}: ${path} ${use}, so it was not written to`);
  const hasNewData = isBlank && output.value.first('scan') === '';
  return output.value.first('checksum') === checksum && !hasNewData
    ? ok(undefined)
    : fail(`${node.name}: ${path} has changed since it was inspected, so it was not written to`);
}

export function readDiskFacts(node: string, path: string, output: ProbeOutput): DiskFacts {
  const { first, all } = output;
  const scan = first('scan');
  return {
    node,
    path,
    stablePath: chooseStablePath(path, first('device'), all('link')),
    aliases: [...new Set([path, first('device'), ...all('link')])],
    sizeBytes: Number(first('size')),
    sectorBytes: Number(first('sector')),
    wwn: first('wwn'),
    uses: readUses(output),
    // A GPT and some filesystems have several signatures.
    signatures: [...new Set(all('signature'))].map((line) => {
      const [type = '', uuid = '', ...label] = line.split(',');
      return { type, uuid, label: decodeEscapes(label.join(',')) };
    }),
    partitions: all('partition'),
    partitionNames: all('member').map((name) => name.replace(/\\(.)/g, '$1')),
    scan: scan === 'blank' || scan === 'sampled' ? scan : 'data',
    filesystemBytes: readFilesystemBytes(output),
    minimumBytes: Number(first('minimum')) * Number(first('blocksize')),
    hasExtTools: first('exttools') !== '',
    externalParts: readExternalParts(output),
    isDrbdOpenToMultipath: first('unlisted') !== '',
    checksum: first('checksum'),
    mark: first('mark'),
  };
}

/**
 * Kernel names such as /dev/sdb can change at a reboot. A link that is derived from the content is no better: it
 * disappears when the disk is formatted, or moves to the DRBD device.
 */
function chooseStablePath(path: string, device: string, links: readonly string[]): string {
  if (
    path !== device &&
    !/^\/dev\/(block\/|disk\/by-((uuid|label|diskseq)\/|id\/lvm-pv-))/.test(path)
  )
    return path;
  const preferred = [
    '/dev/mapper/',
    '/dev/disk/by-id/wwn-',
    '/dev/disk/by-id/',
    '/dev/disk/by-partuuid/',
    '/dev/disk/by-path/',
  ];
  const usable = links.filter(
    (link) => /^[\w/.:@+-]+$/.test(link) && !/lvm-pv-uuid|\/by-(uuid|label)\//.test(link),
  );
  const candidates = preferred.flatMap((prefix) =>
    usable.filter((link) => link.startsWith(prefix)),
  );
  return candidates[0] ?? device;
}

function readFilesystemBytes({ first }: ProbeOutput): number {
  const xfs = first('xfs');
  // An XFS superblock has a 32-bit block size followed by a 64-bit block count, both big-endian.
  if (xfs !== '')
    return Number.parseInt(xfs.slice(0, 8), 16) * Number.parseInt(xfs.slice(8, 24), 16);
  return Number(first('blocks')) * Number(first('blocksize'));
}

function readExternalParts({ first }: ProbeOutput): readonly string[] {
  // The dump of the XFS superblock starts at byte 4. Byte 16 has the realtime size, and byte 48 the start of the log.
  const xfsField = (offset: number): number =>
    Number.parseInt(first('xfs').slice(2 * (offset - 4), 2 * (offset + 4)), 16);
  return [
    ...(first('journal') === '' ? [] : ['an external journal']),
    ...(xfsField(48) === 0 ? ['an external log'] : []),
    ...(xfsField(16) > 0 ? ['a realtime device'] : []),
    ...(Number(first('btrfsdevices')) > 1 ? ['other member disks'] : []),
  ];
}

/** Verifies that a disk still has the content that the plan describes. */
export type VerifyDiskStep = {
  readonly kind: 'verify-disk';
  readonly node: string;
  readonly path: string;
  readonly checksum: string;
  readonly isBlank?: boolean;
};

export const VERIFY_DISK: StepKind<VerifyDiskStep> = {
  text: ({ node, path }) => ({
    title: `${node}: verify that ${path} has not changed since it was inspected`,
    details: [],
  }),
  run: ({ nodes: [node] }, step) => verifyDiskUnchanged(node, step),
};
