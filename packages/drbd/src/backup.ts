/** Backs up a disk to an image file on the same node before the disk's data is discarded. */
import { DIRECT_IO_COMMAND, fail, ok, type Result, shellLine } from '@holdfast/base';
import { drbdRecordsDirectory } from './alone-times.ts';
import { describeDrbdFailure, type DrbdHost, readDrbdHostRoot } from './ask.ts';
import type { DrbdResource } from './conf.ts';
import { hasRoomForDrbdCopy } from './copies.ts';

export type DrbdBackup = {
  readonly directory: string;
  readonly bytes: number;
  readonly freeBytes: number;
  readonly hasSpace: boolean;
  readonly files: readonly {
    readonly disk: string;
    readonly path: string;
    readonly bytes: number;
  }[];
};

type Place = {
  readonly directory: string | undefined;
  readonly nowMs: number;
};

const SECTOR_BYTES = 512;
/**
 * Reads with direct I/O, because DRBD writes to the backing disk without going through the page cache. The image is a
 * sparse file.
 */
const COPY = `set -e; umask 077
direct() { ${shellLine(...DIRECT_IO_COMMAND)} "$@"; }
trap 'rm -f "$2.part"' EXIT
direct read "$1" 0 "$3" | dd of="$2.part" bs=1M iflag=fullblock conv=sparse,fsync status=none
[ "$(stat -c %s "$2.part")" -eq "$3" ]
direct read "$1" 0 "$3" | cmp -s - "$2.part" || { echo "the copy differs from $1; see dmesg for disk errors" >&2; exit 1; }
mv "$2.part" "$2"; sync "$(dirname "$2")"`;

/** Plans the image files, and creates their directory. */
export async function planDrbdBackup(
  host: DrbdHost,
  { name, volumes }: DrbdResource,
  place: Place,
): Promise<Result<DrbdBackup, string>> {
  const directory = place.directory ?? drbdRecordsDirectory(await readDrbdHostRoot(host));
  const time = new Date(place.nowMs).toISOString().replace(/[-:]|\..*/g, '');
  const files: DrbdBackup['files'][number][] = [];
  for (const { volume, minor, disk } of volumes) {
    // DRBD's metadata at the end of the disk is not copied.
    const read = await host.run(['cat', `/sys/block/drbd${minor}/size`]);
    const bytes = Number(read.stdout.trim()) * SECTOR_BYTES;
    if (read.code !== 0 || !(bytes > 0))
      return fail(`cannot determine the size of /dev/drbd${minor}`);
    files.push({ disk, path: `${directory}/${name}-${time}-volume${volume}.img`, bytes });
  }
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const command = ['sh', '-c', 'mkdir -p "$1" && df -B1 --output=avail,size "$1"', 'sh', directory];
  const told = await host.run(command);
  const [free = '', total = ''] = told.stdout.trim().split('\n').at(-1)?.trim().split(/\s+/) ?? [];
  if (told.code !== 0) return fail(describeDrbdFailure(['mkdir', directory], told));
  const space = { freeBytes: Number(free), totalBytes: Number(total) };
  const hasSpace = hasRoomForDrbdCopy(bytes, space);
  return ok({ directory, bytes, files, freeBytes: space.freeBytes, hasSpace });
}

/** Each command creates one image, which gets its name only when it has been compared with the disk. */
export function drbdBackupCommands({
  files,
}: DrbdBackup): readonly { readonly disk: string; readonly command: readonly string[] }[] {
  return files.map(({ disk, path, bytes }) => ({
    disk,
    command: ['sh', '-c', COPY, 'sh', disk, path, String(bytes)],
  }));
}
