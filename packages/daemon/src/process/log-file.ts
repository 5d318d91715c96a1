/** A log file whose writes neither throw nor block, because losing a line is better than losing a node. */
import { close, mkdirSync, open, openSync, write, writeSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { errorMessage, hasErrorCode } from '@holdfast/base';

const RETRY_MS = 5000;
/** The maximum number of characters that wait for the disk. */
const BUFFERED_MAX = 1024 * 1024;
/** At exit, a write that has taken longer than this is considered hung, and a more recent one gets a short time. */
const EXIT_TIMES = { hungMs: 2000, finishMs: 20 };
const NEWLINE = 0x0a;

const MISPLACED = ['EEXIST', 'ENOTDIR', 'EISDIR', 'ELOOP', 'EACCES'];

const openFile = promisify(open);
const writeBytes = promisify(write);

/** The number of lines that could not be written, and the most recent error. */
export type LostLogLines = { readonly count: number; readonly why: string };

/** Owns an open file for the life of the process. One write is in progress at a time. */
export class LogFile {
  /**
   * The error if the file cannot be opened because its path is obstructed or inaccessible. A full or failed disk does
   * not count.
   */
  readonly misplaced: string | undefined;
  readonly #target: string | number;
  readonly #lineFor: (lost: LostLogLines) => string;
  #file: number | undefined;
  #buffered = '';
  #lostCount = 0;
  #why = '';
  /** True if only part of the last line was written because the disk was full. */
  #isTorn = false;
  #isRotated = false;
  #writingSince: number | undefined;
  #retry: NodeJS.Timeout | undefined;

  /**
   * `target` is a path or an open file descriptor. `lineFor` formats the notice about lost lines that is written once
   * the disk is working again.
   */
  constructor(target: string | number, lineFor: (lost: LostLogLines) => string) {
    this.#target = target;
    this.#lineFor = lineFor;
    try {
      if (typeof target === 'string') mkdirSync(dirname(target), { recursive: true });
      this.#file = typeof target === 'string' ? openSync(target, 'a') : target;
    } catch (cause) {
      if (MISPLACED.some((code) => hasErrorCode(cause, code))) this.misplaced = errorMessage(cause);
    }
  }

  /** The lost lines, or undefined if there are none. */
  get lost(): LostLogLines | undefined {
    return this.#lostCount === 0 ? undefined : { count: this.#lostCount, why: this.#why };
  }

  write(line: string): void {
    if (this.#buffered.length < BUFFERED_MAX) this.#buffered += line;
    else this.#lose(1, 'a write is hanging or too slow');
    void this.#drain();
  }

  /** Opens a new file at the same path after the old one was rotated. */
  reopen(): void {
    this.#isRotated = true;
    void this.#drain();
  }

  /** Writes the remaining lines synchronously, unless the disk hangs. Call this only when the process is exiting. */
  close(): void {
    clearTimeout(this.#retry);
    if (this.#writingSince !== undefined) {
      if (performance.now() - this.#writingSince > EXIT_TIMES.hungMs) return;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, EXIT_TIMES.finishMs);
    }
    try {
      if (this.#file !== undefined && this.#buffered !== '') writeSync(this.#file, this.#buffered);
    } catch {
      // There is no place left to report the error.
    }
    this.#buffered = '';
  }

  async #drain(): Promise<void> {
    if (this.#writingSince !== undefined) return;
    do {
      this.#writingSince = performance.now();
      if (this.#isRotated || this.#file === undefined) await this.#open();
      await this.#writeBuffered();
    } while (this.#buffered !== '' || this.#isRotated);
    this.#writingSince = undefined;
    clearTimeout(this.#retry);
    if (this.#lostCount > 0) this.#retry = setTimeout(() => void this.#drain(), RETRY_MS).unref();
  }

  async #open(): Promise<void> {
    const old = this.#file;
    this.#isRotated = false;
    if (typeof this.#target !== 'string') return;
    try {
      await mkdir(dirname(this.#target), { recursive: true });
      this.#file = await openFile(this.#target, 'a');
      if (old !== undefined) close(old, () => undefined);
    } catch (cause) {
      this.#why = errorMessage(cause);
    }
  }

  async #writeBuffered(): Promise<void> {
    const { lost } = this;
    const notice = `${this.#isTorn ? '\n' : ''}${lost === undefined ? '' : this.#lineFor(lost)}`;
    const noticeBytes = Buffer.byteLength(notice);
    const bytes = Buffer.from(notice + this.#buffered);
    this.#buffered = '';
    let at = 0;
    try {
      if (this.#file === undefined) throw new Error(this.#why);
      while (at < bytes.length) at += (await writeBytes(this.#file, bytes, at)).bytesWritten;
    } catch (cause) {
      const unwritten = bytes.subarray(Math.max(at, noticeBytes));
      this.#lose(unwritten.filter((byte) => byte === NEWLINE).length, errorMessage(cause));
    }
    if (at > 0) this.#isTorn = bytes[at - 1] !== NEWLINE;
    if (at >= noticeBytes) this.#lostCount -= lost?.count ?? 0;
  }

  #lose(count: number, why: string): void {
    this.#lostCount += count;
    this.#why = why;
  }
}
