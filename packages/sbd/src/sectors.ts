/**
 * Reads and writes the sectors of a shared disk, bypassing the page cache. A peer's recent write must be visible, and
 * a write must be on the disk when the call returns.
 */
import { constants } from 'node:fs';
import { type FileHandle, open, readFile, realpath, stat } from 'node:fs/promises';
import { basename } from 'node:path';

/** Direct I/O requires page-aligned memory. WebAssembly memory is page-aligned, whereas a Buffer is not. */
declare const WebAssembly: {
  Memory: new (size: { initial: number }) => { readonly buffer: ArrayBuffer };
};

/** Enough for the header of a disk with the largest sectors. */
export const HEADER_BYTES_MAX = 4096;

/** An open disk. Holds a file handle until `close` is called. */
export class DiskSectors {
  readonly path: string;
  readonly #file: FileHandle;
  readonly #page = new Uint8Array(new WebAssembly.Memory({ initial: 1 }).buffer);
  #last: Promise<unknown> = Promise.resolve();

  private constructor(path: string, file: FileHandle) {
    this.path = path;
    this.#file = file;
  }

  /** Opens the disk. Throws the system's error on failure. */
  static async open(path: string): Promise<DiskSectors> {
    const flags = constants.O_RDWR | constants.O_SYNC;
    // A regular file is used only for demonstrations and may be on a file system that does not support O_DIRECT.
    const isFile = (await stat(path)).isFile();
    return new DiskSectors(path, await open(path, isFile ? flags : flags | constants.O_DIRECT));
  }

  /**
   * Reads `bytes` bytes at offset `at`. Both must be multiples of the sector size. Throws on an error or a short
   * read.
   */
  read(at: number, bytes: number): Promise<Uint8Array> {
    return this.#inTurn(async () => {
      const { bytesRead } = await this.#file.read(this.#page, 0, bytes, at);
      if (bytesRead < bytes) throw new Error(`the disk ends at byte ${at + bytesRead}`);
      return this.#page.slice(0, bytes);
    });
  }

  write(at: number, sector: Uint8Array): Promise<void> {
    return this.#inTurn(async () => {
      this.#page.set(sector);
      const { bytesWritten } = await this.#file.write(this.#page, 0, sector.length, at);
      if (bytesWritten < sector.length)
        throw new Error(`the disk ends at byte ${at + bytesWritten}`);
    });
  }

  async close(): Promise<void> {
    await this.#last;
    await this.#file.close();
  }

  /** Serializes transfers, because they all share one page of memory. */
  #inTurn<Value>(transfer: () => Promise<Value>): Promise<Value> {
    const done = this.#last.then(transfer);
    this.#last = done.catch(() => undefined);
    return done;
  }
}

/** Returns the device's logical sector size, or 512 if the system does not report one. */
export async function sectorBytesOf(path: string): Promise<number> {
  const name = basename(await realpath(path));
  for (const queue of ['queue', '../queue']) {
    try {
      const file = `/sys/class/block/${name}/${queue}/logical_block_size`;
      return Number(await readFile(file, 'utf8'));
    } catch {
      // A partition has no `queue` directory of its own, and a regular file has none at all.
    }
  }
  return 512;
}
