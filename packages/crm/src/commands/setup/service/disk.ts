/** Inspects a block device without changing it: its size, its users and its content. */
import { fail, ok, type Result } from '@holdfast/base';
import { probeNode, type ProbeOutput, type RecipeNode } from '../nodes.ts';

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
  readonly checksum: string;
};

/** Covers the size and both ends of the disk, where all signatures are stored. */
const CHECKSUM = `size=$(blockdev --getsize64 "$1")
echo "checksum=$size-$({ head -c 1048576 "$1"; dd if="$1" bs=1M iflag=skip_bytes skip=$((size > 1048576 ? size - 1048576 : 0)) status=none; } | cksum | cut -d ' ' -f 1)"`;

/** An exclusive open also detects users that are invisible here, such as a mount in another namespace. */
const FIND_USERS = `device=$(readlink -f -- "$1")
echo "device=$device"
for link in /dev/disk/*/* /dev/mapper/*; do [ ! "$link" -ef "$device" ] || echo "link=$link"; done
lsblk --noheadings --raw --paths --output NAME,TYPE,MOUNTPOINT "$device" | emit block
ls "/sys/class/block/\${device##*/}/holders" 2>/dev/null | emit holder
[ "$(blockdev --getro "$device")" = 0 ] || echo readonly=yes
for part in "$device" $(lsblk --noheadings --raw --paths --output NAME "$device"); do
  [ "$(head -c 8 "$part" 2>/dev/null | tr -d '\\0')" != SBD_SBD_ ] || echo sbd=yes
done
if has perl; then perl -MFcntl -e 'sysopen(DISK, $ARGV[0], O_RDONLY | O_EXCL) or print "busy=yes\\n"' "$device"; fi`;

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

const INSPECT = `require blockdev lsblk wipefs blkid cmp timeout
[ -b "$1" ] || exit 0
${FIND_USERS}
${CHECKSUM}
echo "size=$size"
blockdev --getss "$device" | emit sector
lsblk --noheadings --nodeps --output WWN "$device" | emit wwn
signatures=$(wipefs --no-act --parsable --noheadings --output TYPE,UUID,LABEL "$device") || exit 1
echo "$signatures" | emit signature
case $signatures in *dos,* | *gpt,*) partx --noheadings --raw --output NR,START,SIZE "$device" ;; esac |
while read -r number start length; do
  blkid -p -O $((start * 512)) -o export -s UUID -s LABEL "$device" | grep -v ^DEVNAME | emit member
  echo "partition=$number: $length $(blkid -p -O $((start * 512)) -o value -s TYPE -s LABEL "$device" | tr '\\n' ' ')"
done
lsblk --noheadings --raw --paths --output NAME,PARTUUID "$device" | sed '1d; s/ / PARTUUID=/' | tr ' ' '\\n' | emit member
dumpe2fs -h "$device" 2>/dev/null | sed -n 's/^Block count: */blocks=/p; s/^Block size: */blocksize=/p'
case $signatures in *ext[234]*) resize2fs -P "$device" 2>/dev/null | sed -n 's/^Estimated minimum.*: */minimum=/p' ;; esac
[ "$(head -c 4 "$device" | tr -d '\\0')" != XFSB ] || od -An -v -tx1 -j4 -N12 "$device" | tr -d ' ' | emit xfs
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
  { path, checksum }: { readonly path: string; readonly checksum: string },
): Promise<Result<undefined, string>> {
  const output = await probeNode(node, `${FIND_USERS}\n${CHECKSUM}`, [path]);
  if (!output.ok) return output;
  const [use] = readUses(output.value);
  if (use !== undefined) return fail(`${node.name}: ${path} ${use}, so it was not written to`);
  return output.value.first('checksum') === checksum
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
    checksum: first('checksum'),
  };
}

/**
 * Kernel names such as /dev/sdb can change at a reboot. A link that is derived from the content is no better: it
 * disappears when the disk is formatted, or moves to the DRBD device.
 */
function chooseStablePath(path: string, device: string, links: readonly string[]): string {
  if (path !== device && !/^\/dev\/disk\/by-(uuid|label|diskseq)\//.test(path)) return path;
  const preferred = [
    '/dev/mapper/',
    '/dev/disk/by-id/wwn-',
    '/dev/disk/by-id/',
    '/dev/disk/by-partuuid/',
  ];
  const usable = links.filter(
    (link) => /^[\w/.:@+-]+$/.test(link) && !link.includes('lvm-pv-uuid'),
  );
  const candidates = preferred.flatMap((prefix) =>
    usable.filter((link) => link.startsWith(prefix)),
  );
  return candidates[0] ?? device;
}

function readUses({ first, all }: ProbeOutput): readonly string[] {
  const device = first('device');
  const blocks = all('block').flatMap((line) => {
    const [name = '', type = '', target = ''] = line.split(' ').map(decodeEscapes);
    const subject = name === device ? '' : `contains ${name}, which `;
    if (target === '[SWAP]') return [`${subject}is active swap space`];
    if (target !== '') return [`${subject}is mounted on ${target}`];
    // lsblk lists a logical volume under its name in /dev/mapper.
    const isSelf = name === device || all('link').includes(name);
    return isSelf || type === 'part' ? [] : [`is held by ${name} (${type})`];
  });
  const known = blocks.length > 0 ? blocks : all('holder').map((name) => `is held by ${name}`);
  const isBusy = first('busy') !== '' && known.length === 0;
  return [
    ...known,
    ...(isBusy ? ['is in use by the kernel or by another program'] : []),
    ...(first('readonly') === '' ? [] : ['is read-only']),
    ...(first('sbd') === '' ? [] : ['is an SBD fencing disk']),
  ];
}

function readFilesystemBytes({ first }: ProbeOutput): number {
  const xfs = first('xfs');
  // An XFS superblock has a 32-bit block size followed by a 64-bit block count, both big-endian.
  if (xfs !== '') return Number.parseInt(xfs.slice(0, 8), 16) * Number.parseInt(xfs.slice(8), 16);
  return Number(first('blocks')) * Number(first('blocksize'));
}

/** Decodes the `\x20` escapes of util-linux, except for control characters. */
function decodeEscapes(text: string): string {
  return text.replace(/\\x([2-7][\da-f])/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
