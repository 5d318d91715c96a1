/** Places the disks of a guest on one volume, after the state area. */
import type { GuestDomain } from './domain.ts';

export const MIB = 1024 * 1024;
export const STATE_AREA_BYTES = 16 * MIB;
const SECTOR_BYTES = 512;

type SizedDisk = { readonly target: string; readonly sizeBytes: number };
type PlacedDisk = SizedDisk & { readonly offsetBytes: number };

export type GuestLayout = {
  /** In the order of their offsets. */
  readonly disks: readonly PlacedDisk[];
  /** The smallest volume that holds the guest. */
  readonly totalBytes: number;
};

/** Each disk keeps its size, because a GUID partition table has a copy in the last sector. */
export function planGuestLayout(disks: readonly SizedDisk[]): GuestLayout {
  return disks.reduce(
    (layout, { target, sizeBytes }) =>
      layoutOf([
        ...layout.disks,
        { target, offsetBytes: layout.totalBytes, sizeBytes: roundUp(sizeBytes, SECTOR_BYTES) },
      ]),
    layoutOf([]),
  );
}

export function guestLayoutOf({ disks }: GuestDomain): GuestLayout {
  return layoutOf(
    disks
      .flatMap(({ target, slice }) => (slice === undefined ? [] : { target, ...slice }))
      .sort((a, b) => a.offsetBytes - b.offsetBytes),
  );
}

/** Extends the last disk to the end of the volume. No disk shrinks. */
export function growGuestLayout(layout: GuestLayout, volumeBytes: number): GuestLayout {
  const last = layout.disks.at(-1);
  if (last === undefined) return layout;
  const sizeBytes = Math.max(
    last.sizeBytes,
    Math.floor(volumeBytes / MIB) * MIB - last.offsetBytes,
  );
  return layoutOf([...layout.disks.slice(0, -1), { ...last, sizeBytes }]);
}

function layoutOf(disks: readonly PlacedDisk[]): GuestLayout {
  const ends = disks.map(({ offsetBytes, sizeBytes }) => offsetBytes + sizeBytes);
  return { disks, totalBytes: roundUp(Math.max(STATE_AREA_BYTES, ...ends), MIB) };
}

function roundUp(bytes: number, unitBytes: number): number {
  return Math.ceil(bytes / unitBytes) * unitBytes;
}
