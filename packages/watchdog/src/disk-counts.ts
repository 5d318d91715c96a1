/**
 * Computes how many shared disks a fencing message must reach and how many a node must read to stay alive. The two
 * sets always overlap. With two disks, as in sbd(8), a node needs only one disk to survive, and fencing requires both.
 */

export function sbdDisksToWrite(diskCount: number): number {
  return Math.floor(diskCount / 2) + 1;
}

export function sbdDisksToRead(diskCount: number): number {
  return diskCount - sbdDisksToWrite(diskCount) + 1;
}
