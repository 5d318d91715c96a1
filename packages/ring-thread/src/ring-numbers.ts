/**
 * Reserves ring numbers on disk in advance, so that a ring can form without waiting for the disk, and even while the
 * disk is failing. After a restart, the node starts above all reserved numbers.
 */
import { open } from 'node:fs/promises';
import { errorMessage, note, type Note } from '@holdfast/base';
import { formatNumberFile, overwriteNumberFile } from './number-files.ts';

/** Enough for thousands of rings, each of which uses a few numbers. */
const RESERVED_AT_ONCE = 10_000;
/** Delay before a failed write is retried. */
const RETRY_MS = 5000;

type RingNumberFiles = {
  readonly path: string;
  /** A backup file under `run/`, which survives a daemon restart but not a reboot. */
  readonly copy: string | undefined;
};

/** Reserves ring numbers. May hold a timer until `close` is called. */
export class RingNumbers {
  readonly #files: RingNumberFiles;
  readonly #tell: (told: Note) => void;
  /** Ring numbers up to this limit may be used. The limit is stored on disk, or at least in the backup file. */
  #reserved: number;
  #onDisk: number;
  #isWriting = false;
  #trouble: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `used` is the highest number that an earlier run may have used. */
  constructor(files: RingNumberFiles, used: number, tell: (told: Note) => void) {
    this.#files = files;
    this.#tell = tell;
    this.#reserved = used;
    this.#onDisk = used;
  }

  /**
   * Call this before using `seq`. This method never fails, because running the ring without a working disk is better
   * than not running it at all.
   */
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

  /** Writes the reservation in the background, because a flush can take seconds. */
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
      this.#tell(note('notice', 'ring-number', 'the ring number file is writable again'));
    this.#trouble = fault;
  }
}

/** Overwrites and flushes the number. Returns undefined on success, otherwise the system's error message. */
async function overwriteFlushed(path: string, value: number): Promise<string | undefined> {
  try {
    // The directory is never recreated here. If it has just been lost, the code that manages the directory must
    // restore it first.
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
