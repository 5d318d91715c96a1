/** Backs up a disk to an image file on the same node before the disk's data is discarded. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  describeDrbdFailure,
  type DrbdHost,
  drbdRecordsDirectory,
  type DrbdResource,
  hasRoomForDrbdCopy,
  readDrbdHostRoot,
} from '@holdfast/drbd';
import { formatVolumeBytes } from './text.ts';

export type VolumeCopyPlan = {
  readonly folder: string;
  readonly bytes: number;
  readonly files: readonly {
    readonly disk: string;
    readonly path: string;
    readonly bytes: number;
  }[];
};

type Place = {
  readonly folder: string | undefined;
  readonly nowMs: number;
};

const SECTOR_BYTES = 512;
/**
 * Reads with direct I/O, because DRBD writes to the backing disk without going through the page cache. The image is a
 * sparse file.
 */
const COPY = `set -e; umask 077
dd if="$1" of="$2.part" bs=1M count="$3" iflag=direct,fullblock,count_bytes conv=sparse,fsync status=none || { rm -f "$2.part"; exit 1; }
[ "$(stat -c %s "$2.part")" -eq "$3" ]
mv "$2.part" "$2"; sync "$(dirname "$2")"`;

/** Plans the image files. If there is not enough free space, returns an error that suggests a fix. */
export async function planVolumeCopy(
  host: DrbdHost,
  { name, volumes }: DrbdResource,
  place: Place,
): Promise<Result<VolumeCopyPlan, string>> {
  const folder = place.folder ?? drbdRecordsDirectory(await readDrbdHostRoot(host));
  const time = new Date(place.nowMs).toISOString().replace(/[-:]|\..*/g, '');
  const files: VolumeCopyPlan['files'][number][] = [];
  for (const { volume, minor, disk } of volumes) {
    // DRBD's metadata at the end of the disk is not copied.
    const read = await host.run(['cat', `/sys/block/drbd${minor}/size`]);
    const bytes = Number(read.stdout.trim()) * SECTOR_BYTES;
    if (read.code !== 0 || !(bytes > 0))
      return fail(`cannot determine the size of /dev/drbd${minor}`);
    files.push({ disk, path: `${folder}/${name}-${time}-volume${volume}.img`, bytes });
  }
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const command = ['sh', '-c', 'mkdir -p "$1" && df -B1 --output=avail,size "$1"', 'sh', folder];
  const told = await host.run(command);
  const [free = '', total = ''] = told.stdout.trim().split('\n').at(-1)?.trim().split(/\s+/) ?? [];
  if (told.code !== 0) return fail(describeDrbdFailure(['mkdir', folder], told));
  const room = { freeBytes: Number(free), totalBytes: Number(total) };
  if (hasRoomForDrbdCopy(bytes, room)) return ok({ folder, bytes, files });
  return fail(
    `not enough space in ${folder} for a copy of ${formatVolumeBytes(bytes)} (${formatVolumeBytes(room.freeBytes)} free): choose another directory with --copy-to DIR, or skip the copy with --no-copy`,
  );
}

export async function copyVolume(
  host: DrbdHost,
  { files }: VolumeCopyPlan,
): Promise<Result<void, string>> {
  for (const { disk, path, bytes } of files) {
    const end = await host.run(['sh', '-c', COPY, 'sh', disk, path, String(bytes)]);
    if (end.code !== 0) return fail(describeDrbdFailure(['copying', disk], end));
  }
  return ok(undefined);
}
