/**
 * Ring numbers, reserved ahead on disk: a ring forms without waiting for a disk, and also while none
 * works. After a restart the node begins above everything that was reserved.
 */
import { open } from 'node:fs/promises';
import { errorMessage, note, type Note } from '@holdfast/base';
import { formatNumberFile, overwriteNumberFile } from './number-files.ts';

/** Enough for thousands of rings, each of which uses a few numbers. */
const RESERVED_AT_ONCE = 10_000;
/** A disk that refused is asked again after so long. */
const RETRY_MS = 5000;

type RingNumberFiles = {
  readonly path: string;
  /** Below `run/`: it outlives the daemon, though not the host's boot. */
  readonly copy: string | undefined;
};

/** May hold a timer until `close`. */
export class RingNumbers {
  readonly #files: RingNumberFiles;
  readonly #tell: (told: Note) => void;
  /** Everything up to here may be used: it is on disk, or at least in the copy. */
  #reserved: number;
  #onDisk: number;
  #isWriting = false;
  #trouble: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `used`: the highest number that an earlier run may have used. */
  constructor(files: RingNumberFiles, used: number, tell: (told: Note) => void) {
    this.#files = files;
    this.#tell = tell;
    this.#reserved = used;
    this.#onDisk = used;
  }

  /** To be called before `seq` is used. Never fails: a ring without a disk is better than none. */
  use(seq: number): void {
    if (seq + RESERVED_AT_ONCE / 2 <= this.#reserved) return;
    const wanted = seq + RESERVED_AT_ONCE;
    const { path, copy } = this.#files;
    const isCopied = copy !== undefined && overwriteNumberFile(copy, wanted) === undefined;
    if (!isCopied && seq > this.#onDisk) {
      const fault = overwriteNumberFile(path, wanted);
      if (fault === undefined) this.#onDisk = wanted;
      this.#judge(fault);
    }
    this.#reserved = wanted;
    void this.#write();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /** Beside the ring's work: a disk may take seconds to flush. */
  async #write(): Promise<void> {
    if (this.#isWriting || this.#isClosed) return;
    this.#isWriting = true;
    clearTimeout(this.#timer);
    let fault: string | undefined;
    while (fault === undefined && this.#onDisk < this.#reserved) {
      const wanted = this.#reserved;
      fault = await overwriteFlushed(this.#files.path, wanted);
      if (fault === undefined) this.#onDisk = wanted;
    }
    this.#isWriting = false;
    this.#judge(fault);
    if (fault !== undefined) this.#writeLater();
  }

  #writeLater(): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => void this.#write(), RETRY_MS);
    this.#timer.unref();
  }

  #judge(fault: string | undefined): void {
    if (fault !== undefined && this.#trouble === undefined) {
      const text = `could not write the ring number: ${fault}; the ring keeps working, and the write will be retried`;
      this.#tell(note('error', 'ring-number', text));
    }
    if (fault === undefined && this.#trouble !== undefined)
      this.#tell(note('notice', 'ring-number', 'the ring number can be written again'));
    this.#trouble = fault;
  }
}

/** Undefined, or the system's own words. */
async function overwriteFlushed(path: string, value: number): Promise<string | undefined> {
  try {
    // Never made anew where its folder was only just lost: whoever keeps the folder sees to that first.
    const file = await open(path, 'r+').catch(() => open(path, 'w', 0o600));
    try {
      await file.write(formatNumberFile(value), 0);
      await file.datasync();
    } finally {
      await file.close();
    }
    return undefined;
  } catch (cause) {
    return errorMessage(cause);
  }
}
