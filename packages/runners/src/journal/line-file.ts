/**
 * A file of fixed-length lines that are overwritten in place. Updating a line creates and removes no files, and needs
 * no disk space beyond what was preallocated. The exception is a text that is too long for a line, such as a record with
 * a very long resource name, which is stored in a file of its own.
 */
import {
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { isMissingFileError } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';

const LINE_BYTES = 1024;
/** Number of lines that are allocated initially and each time the file grows. */
const LINES_MORE = 64;
/** The line that stands for a text in the file `PATH.INDEX`. */
const OVERFLOW = 'overflow';

export class AgentRunRecordFile {
  readonly path: string;
  readonly #lines: string[];
  #file: number | undefined;

  /** Throws if the file exists but cannot be read. */
  constructor(path: string) {
    this.path = path;
    this.#lines = readLines(path);
  }

  /** All lines, including empty ones. */
  get lines(): readonly string[] {
    return this.#lines;
  }

  /** Overwrites one line. Throws if the write fails, in which case the line is unchanged. */
  write(index: number, text: string): void {
    const file = this.#open();
    while (index >= this.#lines.length) this.#grow(file);
    if (isTooLong(text)) {
      replaceFileSync(`${this.path}.${index}`, text, { mode: 0o600, isVolatile: true });
    }
    put(file, index, [text]);
    this.#lines[index] = text;
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  /** Returns the open file. If the file was deleted, it is recreated with the same lines. */
  #open(): number {
    if (this.#file !== undefined && fstatSync(this.#file).nlink > 0) return this.#file;
    this.close();
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o755 });
    const file = openSync(this.path, constants.O_RDWR | constants.O_CREAT, 0o600);
    this.#file = file;
    if (fstatSync(file).size < this.#lines.length * LINE_BYTES) put(file, 0, this.#lines);
    return file;
  }

  #grow(file: number): void {
    const more = Array.from({ length: LINES_MORE }, () => '');
    put(file, this.#lines.length, more);
    this.#lines.push(...more);
  }
}

function put(file: number, index: number, lines: readonly string[]): void {
  const bytes = Buffer.from(lines.map(padded).join(''));
  for (let done = 0; done < bytes.length;)
    done += writeSync(file, bytes, done, bytes.length - done, index * LINE_BYTES + done);
}

function isTooLong(text: string): boolean {
  return Buffer.byteLength(text) >= LINE_BYTES;
}

function padded(text: string): string {
  const line = isTooLong(text) ? OVERFLOW : text;
  return `${line}${' '.repeat(LINE_BYTES - 1 - Buffer.byteLength(line))}\n`;
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (cause) {
    if (isMissingFileError(cause)) return '';
    throw cause;
  }
}

function readLines(path: string): string[] {
  return readText(path)
    .split('\n')
    .slice(0, -1)
    .map((line, index) =>
      line.startsWith(OVERFLOW) ? readText(`${path}.${index}`) : line.trimEnd(),
    );
}
