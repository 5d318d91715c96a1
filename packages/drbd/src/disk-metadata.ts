/**
 * Builds the shell commands that find, mark and remove DRBD's internal metadata.
 *
 * A path can lead to another disk after a reboot, and many virtual disks have no serial number. The setup therefore
 * stores a random mark as the device UUID of the metadata that it creates. It resumes or rolls back only on a disk
 * that has this mark.
 */
import { shellLine } from '@holdfast/base';

export type MarkedDisk = {
  readonly node: string;
  readonly path: string;
  readonly sizeBytes: number;
  /** Identifies the DRBD metadata that this setup creates. */
  readonly mark: string;
};

const KIB = 1024;
/** The superblock is the last whole block of this size. libblkid misses it if a partial block follows. */
const BLOCK_BYTES = 4096;
const MAGIC_OFFSET = 60;
/** The device UUID is in the first 8 bytes from here with DRBD 8.4, and in the next 8 with DRBD 9. */
const UUID_OFFSET = 40;
/** The last byte of the flags, which precede the magic number in both formats. */
const FLAGS_OFFSET = 59;
const FLAG_CONSISTENT = 0x01;
const FLAG_UP_TO_DATE = 0x10;

export type CopyState = 'copy' | 'outdated' | 'inconsistent';

/** Succeeds if `$device`, which has `$size` bytes, contains metadata of DRBD 8 or 9. */
export const HAS_METADATA = `od -An -tx1 -N4 -j $((size / ${BLOCK_BYTES} * ${BLOCK_BYTES} - ${BLOCK_BYTES - MAGIC_OFFSET})) "$device" 2>/dev/null | grep -q '83 74 02 6[bcd]'`;

/**
 * Returns the number of bytes at the start of a disk that DRBD's internal metadata leaves untouched. The metadata
 * takes 36 KiB, plus a bitmap with one bit for every 4 KiB, which is allocated in units of 4 KiB. Another 8 KiB cover
 * the alignment of the end of the disk.
 */
export function usableBytes(diskBytes: number): number {
  const bitmapBytes = Math.ceil(diskBytes / (128 * KIB * KIB)) * 4 * KIB;
  return diskBytes - bitmapBytes - 44 * KIB;
}

export function markCommand({ path, mark }: MarkedDisk): string {
  const write = (format: string): string =>
    shellLine('drbdmeta', '-', format, path, 'internal', 'write-dev-uuid', mark);
  return `${write('v08')} 2>/dev/null || ${write('v09')}`;
}

export function hasMarkCommand({ path, mark, sizeBytes }: MarkedDisk): string {
  const read = shellLine(
    'od',
    '-An',
    '-tx1',
    '-N16',
    `-j${superblockOffset(sizeBytes) + UUID_OFFSET}`,
    path,
  );
  return `${read} 2>/dev/null | tr -d ' ' | grep -q ${shellLine(mark)}`;
}

/** Unlike drbdmeta, this command also works while DRBD holds the disk. */
export function readFlagsCommand({ path, sizeBytes }: MarkedDisk): string {
  return shellLine(
    'od',
    '-An',
    '-tu1',
    '-N1',
    `-j${superblockOffset(sizeBytes) + FLAGS_OFFSET}`,
    path,
  );
}

/** Interprets the output of `readFlagsCommand`. A disk whose flags are unreadable counts as a copy, so that it is kept. */
export function parseCopyState(output: string): CopyState {
  const flags = Number.parseInt(output, 10);
  if (Number.isNaN(flags)) return 'copy';
  if ((flags & FLAG_CONSISTENT) === 0) return 'inconsistent';
  return (flags & FLAG_UP_TO_DATE) === 0 ? 'outdated' : 'copy';
}

/** Changes only that flag, so the generations still decide between two copies. The disk must not be in use. */
export function markUpToDateCommand(path: string): string {
  const write = (format: string, ...options: readonly string[]): string =>
    shellLine('drbdmeta', '--force', ...options, '-', format, path, 'internal', 'set-gi', ':::::1');
  return `${write('v08')} 2>/dev/null || ${write('v09', '--node-id=0')}`;
}

/** wipefs always runs, because it refuses a disk that is in use. */
export function removeMetadataCommands({ path, sizeBytes }: MarkedDisk): readonly string[] {
  const wipe = shellLine('wipefs', '--quiet', '--all', '--types', 'drbd', path);
  if (sizeBytes % BLOCK_BYTES === 0) return [wipe];
  return [wipe, zeroCommand(path, 1, superblockOffset(sizeBytes) + MAGIC_OFFSET, 4)];
}

/**
 * A disk that was blank is also zeroed from `blankFromBytes` to its end. The next setup would otherwise take the rest of
 * the metadata for data.
 */
export function undoMetadataCommands(disk: MarkedDisk, blankFromBytes?: number): readonly string[] {
  const warning = `warning=${disk.path} does not have the DRBD metadata of this setup, and was left unchanged`;
  return [
    `if ${hasMarkCommand(disk)}; then`,
    ...removeMetadataCommands(disk),
    ...(blankFromBytes === undefined ? [] : [zeroEndCommand(disk, blankFromBytes)]),
    `else ${shellLine('echo', warning)}; fi`,
  ];
}

function zeroEndCommand({ path, sizeBytes }: MarkedDisk, fromBytes: number): string {
  const first = Math.floor(fromBytes / BLOCK_BYTES);
  const count = Math.floor(sizeBytes / BLOCK_BYTES) - first;
  return zeroCommand(path, BLOCK_BYTES, first, count);
}

function zeroCommand(path: string, blockBytes: number, first: number, count: number): string {
  return `dd if=/dev/zero ${shellLine(`of=${path}`)} bs=${blockBytes} count=${count} seek=${first} conv=nocreat,fsync status=none`;
}

function superblockOffset(sizeBytes: number): number {
  return (Math.floor(sizeBytes / BLOCK_BYTES) - 1) * BLOCK_BYTES;
}
