/** Decides whether two disks can form a replicated volume, what they would lose, and how they are prepared. */
import { shellLine } from '@holdfast/base';
import {
  markCommand,
  removeMetadataCommands,
  undoMetadataCommands,
  type MarkedDisk,
  usableBytes,
} from '@holdfast/drbd';
import { formatVolumeBytes } from './text.ts';
import type { DataLoss } from '../../change/plan.ts';
import type { RecipeStep } from '../common/plan.ts';
import type { DiskFacts, DiskSignature } from './disk.ts';

export type DiskPair = {
  /** The disk whose content is copied to the other one. */
  readonly source: DiskFacts;
  readonly target: DiskFacts;
  /** Whether the filesystem on the source is kept. */
  readonly keepsData: boolean;
};

const KIB = 1024;
const MIB = 1024 * KIB;
const DISK_BYTES_MIN = 16 * MIB;
/** The largest part of a filesystem that is given up without the user having shrunk it. */
const SHRINK_SHARE_MAX = 0.01;

const SIGNATURE_NAMES: Readonly<Record<string, string>> = {
  LVM2_member: 'an LVM physical volume',
  linux_raid_member: 'a member of a RAID array',
  crypto_LUKS: 'a LUKS-encrypted volume',
  zfs_member: 'a member of a ZFS pool',
  jbd: 'the external journal of a filesystem on another disk',
  xfs_external_log: 'the external log of a filesystem on another disk',
  swap: 'swap space',
  drbd: 'DRBD metadata (this disk may have newer data than the other one)',
  gpt: 'a GPT partition table',
  dos: 'an MBR partition table',
};

/** Returns the filesystem on the disk, or undefined if the disk has anything else or more than one signature. */
export function soleFilesystem({ signatures }: DiskFacts): DiskSignature | undefined {
  const [only, other] = signatures.filter(({ type }) => type !== 'drbd');
  return other === undefined && /^(ext[234]|xfs)$/.test(only?.type ?? '') ? only : undefined;
}

/** Returns true if the volume will have an ext2, ext3 or ext4 filesystem, and the disk's node has no programs for it. */
export function lacksExtTools({ source, keepsData }: DiskPair, disk: DiskFacts): boolean {
  return (
    !disk.hasExtTools && (!keepsData || soleFilesystem(source)?.type.startsWith('ext') === true)
  );
}

export function findDiskErrors(pair: DiskPair): readonly string[] {
  const { source, target } = pair;
  const errors = [source, target].flatMap(({ node, path, uses, sizeBytes }) => [
    ...uses.map((use) => `${node}: ${path} ${use}; release it or choose another disk`),
    ...(sizeBytes >= DISK_BYTES_MIN
      ? []
      : [`${node}: ${path} has only ${formatVolumeBytes(sizeBytes)}; at least 16 MiB are needed`]),
  ]);
  if (source.wwn !== '' && source.wwn === target.wwn)
    errors.push(
      `${source.path} on ${source.node} and ${target.path} on ${target.node} are the same shared disk (WWN ${source.wwn}); each node needs its own disk`,
    );
  if (source.sectorBytes !== target.sectorBytes)
    errors.push(
      `the logical sector size is ${source.sectorBytes} on ${source.node} and ${target.sectorBytes} on ${target.node}, so the filesystem might not mount on both; use disks with the same sector size`,
    );
  return pair.keepsData ? [...errors, ...findKeepErrors(pair)] : errors;
}

function findKeepErrors(pair: DiskPair): readonly string[] {
  const { source, target } = pair;
  const disk = `${source.node}: ${source.path}`;
  const filesystem = soleFilesystem(source);
  if (filesystem === undefined || !(source.filesystemBytes > 0))
    return [
      `${disk} contains ${describeContent(source) ?? 'no data'}, but only an ext2, ext3, ext4 or XFS filesystem can be kept; choose another disk, or use --data new`,
    ];
  if (source.externalParts.length > 0) {
    const fix =
      filesystem.type === 'xfs'
        ? 'copy the files to a new volume instead'
        : 'make the journal internal with tune2fs -O ^has_journal and tune2fs -j';
    return [
      `${disk} has a filesystem with ${source.externalParts.join(' and ')}, which would not be replicated; ${fix}`,
    ];
  }
  if (target.sizeBytes < source.filesystemBytes * (1 - SHRINK_SHARE_MAX))
    return [
      `${target.node}: ${target.path} has ${formatVolumeBytes(target.sizeBytes)}, but the filesystem on ${source.node} has ${formatVolumeBytes(source.filesystemBytes)}; use a larger disk, or shrink the filesystem first`,
    ];
  const newBytes = shrunkBytes(pair);
  if (newBytes === undefined) return [];
  const overlap = `${disk}: DRBD's metadata would overwrite the end of the filesystem`;
  const enlarge = `enlarge the devices by ${Math.ceil((source.filesystemBytes - newBytes) / MIB)} MiB without growing the filesystem`;
  if (filesystem.type === 'xfs') return [`${overlap}, and XFS cannot be shrunk; ${enlarge}`];
  return source.minimumBytes > newBytes
    ? [`${overlap}, which is too full to be shrunk; delete files, or ${enlarge}`]
    : [];
}

export function findWarningsOfDisk(disk: DiskFacts): readonly string[] {
  const { node, path, stablePath, scan } = disk;
  const checks = [
    [
      scan === 'sampled',
      `${path} is too large to be read completely; it has no signature, and all samples contain only zeros`,
    ],
    [
      /^\/dev\/[^/]+$/.test(stablePath),
      `${path} has no persistent name in /dev/disk, so ${stablePath} may be another disk after a reboot; use a GPT partition or a logical volume`,
    ],
    [
      disk.isDrbdOpenToMultipath,
      'multipath may claim the DRBD device and prevent a failover; add devnode "^drbd" to the blacklist in /etc/multipath.conf',
    ],
  ] as const;
  return checks.filter(([applies]) => applies).map(([, warning]) => `${node}: ${warning}`);
}

export function findDiskWarnings(pair: DiskPair): readonly string[] {
  const { source, target } = pair;
  const warnings = [source, target].flatMap(findWarningsOfDisk);
  if (Math.abs(source.sizeBytes - target.sizeBytes) >= MIB)
    warnings.push(
      `the disks differ in size (${formatVolumeBytes(source.sizeBytes)} on ${source.node}, ${formatVolumeBytes(target.sizeBytes)} on ${target.node}); the volume gets the smaller size`,
    );
  if (shrunkBytes(pair) !== undefined)
    warnings.push(
      `${source.node}: the filesystem on ${source.path} will be shrunk to make space for DRBD's metadata; back it up first, because a power failure during this step can damage it`,
    );
  return warnings;
}

export function findDiskLosses({ source, target, keepsData }: DiskPair): readonly DataLoss[] {
  return (keepsData ? [target] : [source, target]).flatMap((disk) => {
    const content = describeContent(disk);
    if (content === undefined) return [];
    const description = `${disk.node}: ${disk.path} (${formatVolumeBytes(disk.sizeBytes)}) contains ${content}, which will be destroyed`;
    return [{ description, token: `${disk.node}:${contentToken(disk)}` }];
  });
}

/** Returns undefined if the disk is blank. */
function describeContent({
  signatures,
  partitions,
  scan,
  externalParts,
}: DiskFacts): string | undefined {
  const known = signatures
    .filter(({ type }) => type !== 'PMBR')
    .map(({ type, label }) => {
      const name = SIGNATURE_NAMES[type] ?? `a filesystem of type ${type}`;
      return label === '' ? name : `${name} with the label "${label}"`;
    });
  if (known.length === 0)
    return scan === 'data' || signatures.length > 0 ? 'data without a known signature' : undefined;
  const list = partitions.length === 0 ? '' : ` (partition ${partitions.join('; partition ')})`;
  const parts = externalParts.length === 0 ? '' : ` (with ${externalParts.join(' and ')})`;
  return `${known.join(' and ')}${parts}${list}`;
}

/** Names the content by its type and its label or UUID, so that the token does not match another disk. */
export function contentToken({ signatures, checksum }: DiskFacts): string {
  const main = signatures.find(({ type }) => type !== 'drbd' && type !== 'PMBR') ?? signatures[0];
  const { type = 'data', label = '', uuid = '' } = main ?? {};
  const identity = label || uuid.slice(0, 8) || checksum.replace(/.*-/, '');
  // Both copies of a former volume have the same label, and this one may be the newer copy by now.
  const state = signatures.some((each) => each.type === 'drbd')
    ? `:drbd-${checksum.replace(/.*-/, '')}`
    : '';
  return `${type}:${identity}${state}`.replace(/[^\w:.-]/g, '_');
}

export function markedDisk({ node, stablePath, sizeBytes, mark }: DiskFacts): MarkedDisk {
  return { node, path: stablePath, sizeBytes, mark };
}

/** Returns the steps that create DRBD's metadata. The source comes first, so that a failed shrink destroys nothing. */
export function diskSteps(
  pair: DiskPair,
  resource: string,
  disks = [pair.source, pair.target],
): readonly RecipeStep[] {
  const { source, keepsData } = pair;
  return disks.flatMap((disk): readonly RecipeStep[] => {
    const { node, stablePath: path, checksum } = disk;
    const marked = markedDisk(disk);
    const removeMetadata = removeMetadataCommands(marked);
    const isKept = keepsData && disk === source;
    const isBlank = disk.scan !== 'data';
    const oldMetadata = disk.signatures.some(({ type }) => type === 'drbd') ? removeMetadata : [];
    const preparation = isKept ? shrinkCommands(pair) : eraseCommands(disk);
    return [
      { kind: 'verify-disk', node, path, checksum, isBlank },
      {
        kind: 'commands',
        node,
        title: `${isKept ? 'keep the filesystem on' : 'erase'} ${disk.path} and create DRBD's metadata`,
        impact: isKept ? keptDiskImpact(pair) : erasedDiskImpact(disk),
        commands: [
          ...preparation,
          ...oldMetadata,
          `drbdadm create-md --force ${resource}`,
          markCommand(marked),
        ],
        undo: undoMetadataCommands(marked, isBlank ? usableBytes(disk.sizeBytes) : undefined),
        keptNote: `${node}: ${path} keeps its data and DRBD's metadata, which records the newer copy; to remove the metadata, run ${removeMetadata.join(' && ')}`,
      },
    ];
  });
}

export function erasedDiskImpact({ node, path, sizeBytes, signatures, scan }: DiskFacts): string {
  const content =
    signatures.length === 0 && scan !== 'data' ? 'appears to be blank' : 'contains data';
  return `ERASE ${path} on ${node} (${formatVolumeBytes(sizeBytes)}; ${content}).`;
}

function keptDiskImpact(pair: DiskPair): string | undefined {
  const { node, path } = pair.source;
  return shrunkBytes(pair) === undefined
    ? undefined
    : `SHRINK the filesystem of ${path} on ${node}; its files are kept.`;
}

function eraseCommands({ stablePath, signatures, scan }: DiskFacts): readonly string[] {
  if (signatures.length === 0 && scan !== 'data') return [];
  // Without --force, wipefs refuses a disk that has come into use. It needs the option only for a partition table.
  const hasTable = signatures.some(({ type }) => ['gpt', 'dos', 'PMBR'].includes(type));
  return [
    shellLine('wipefs', '--quiet', '--all', ...(hasTable ? ['--force'] : []), stablePath),
    ...(hasTable ? [`${shellLine('partx', '--delete', stablePath)} || true`] : []),
  ];
}

function shrinkCommands(pair: DiskPair): readonly string[] {
  const bytes = shrunkBytes(pair);
  if (bytes === undefined) return [];
  const path = pair.source.stablePath;
  return [
    // Exit code 1 means that e2fsck has corrected errors.
    `${shellLine('e2fsck', '-f', '-p', path)} || [ $? = 1 ]`,
    shellLine('resize2fs', path, `${bytes / KIB}K`),
  ];
}

/** Returns the size to which the kept filesystem must be shrunk, or undefined if it already fits. */
function shrunkBytes(pair: DiskPair): number | undefined {
  const available = volumeBytes(pair);
  const fits = !pair.keepsData || pair.source.filesystemBytes <= available;
  return fits ? undefined : Math.floor(available / MIB) * MIB;
}

export function volumeBytes({ source, target }: DiskPair): number {
  return usableBytes(Math.min(source.sizeBytes, target.sizeBytes));
}
