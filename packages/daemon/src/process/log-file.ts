/** A log file whose writes never throw, because losing a line is better than losing a node. */
import { closeSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '@holdfast/base';

const RETRY_MS = 5000;

const MISPLACED: ReadonlySet<string> = new Set(['EEXIST', 'ENOTDIR', 'EISDIR', 'ELOOP', 'EACCES']);

/** The number of lines that could not be written, and the most recent error. */
export type LostLogLines = { readonly count: number; readonly why: string };

/** Owns an open file, and a retry timer while lines are being lost. */
export class LogFile {
  readonly #path: string;
  readonly #lineFor: (lost: LostLogLines) => string;
  #file: number | undefined;
  #lostCount = 0;
  #why = '';
  #code = '';
  /** True if only part of the last line was written because the disk was full. */
  #isTorn = false;
  #retry: NodeJS.Timeout | undefined;

  /** `lineFor` formats the notice about lost lines that is written once the disk is working again. */
  constructor(path: string, lineFor: (lost: LostLogLines) => string) {
    this.#path = path;
    this.#lineFor = lineFor;
    this.#file = this.#open();
  }

  /** The lost lines, or undefined if there are none. */
  get lost(): LostLogLines | undefined {
    return this.#lostCount === 0 ? undefined : { count: this.#lostCount, why: this.#why };
  }

  /**
   * The error if the file cannot be opened because its path is obstructed or inaccessible. A full or failed disk does
   * not count.
   */
  get misplaced(): string | undefined {
    return this.#file === undefined && MISPLACED.has(this.#code) ? this.#why : undefined;
  }

  write(line: string): void {
    if (this.#tellLost() && this.#append(line)) return;
    this.#lostCount += 1;
    this.#retry ??= setInterval(() => this.#tellLost(), RETRY_MS).unref();
  }

  /** Opens a new file at the same path after the old one was rotated. */
  reopen(): void {
    const old = this.#file;
    const fresh = this.#open();
    if (fresh === undefined) return;
    this.#file = fresh;
    if (old !== undefined) closeSync(old);
  }

  close(): void {
    this.#tellLost();
    clearInterval(this.#retry);
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  /** Writes the notice about lost lines. Returns true if nothing remains to be reported. */
  #tellLost(): boolean {
    if (this.lost === undefined) return true;
    if (!this.#append(this.#lineFor(this.lost))) return false;
    this.#lostCount = 0;
    clearInterval(this.#retry);
    this.#retry = undefined;
    return true;
  }

  #open(): number | undefined {
    let file: number | undefined;
    this.#attempt(() => {
      mkdirSync(dirname(this.#path), { recursive: true });
      file = openSync(this.#path, 'a');
    });
    return file;
  }

  #append(line: string): boolean {
    this.#file ??= this.#open();
    const file = this.#file;
    if (file === undefined) return false;
    return this.#attempt(() => {
      const bytes = Buffer.from(this.#isTorn ? `\n${line}` : line);
      for (let at = 0; at < bytes.length;) {
        at += writeSync(file, bytes, at);
        this.#isTorn = at < bytes.length;
      }
    });
  }

  #attempt(act: () => void): boolean {
    try {
      act();
      return true;
    } catch (cause) {
      this.#why = errorMessage(cause);
      this.#code = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
      return false;
    }
  }
}
