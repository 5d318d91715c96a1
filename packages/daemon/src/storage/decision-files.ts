/**
 * Stores scheduler decisions on this node's disk. Each decision has two files: the record and the compressed input
 * CIB. The files are used only for troubleshooting and are deleted if the space is needed.
 */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { type Note, note } from '@holdfast/base';
import type { DecisionRecord } from '@holdfast/ipc';

const DIRECTORY = 'decisions';
const RECORD = '.json';
const INPUT = '.xml.gz';

const COUNT_MAX = 500;
const BYTES_MAX = 32 * 1024 * 1024;

/** Readable only by root, because the input contains passwords. */
const FILE_MODE = 0o600;

const pack = promisify(gzip);
const unpack = promisify(gunzip);

export type KeptDecision = {
  readonly decision: DecisionRecord;
  /** Action descriptions such as `web start on haone`. */
  readonly actions: readonly string[];
};

type DecisionOnDisk = { readonly number: number; readonly bytes: number };

/** The decision store. Writes are queued and run in the background. */
export class DecisionFiles {
  readonly #folder: string;
  readonly #log: (told: Note) => void;
  /** The stored decisions, oldest first, or undefined until the directory has been read. */
  #kept: DecisionOnDisk[] | undefined;
  #queue: Promise<void> = Promise.resolve();
  #isRefused = false;

  constructor(stateFolder: string, log: (told: Note) => void) {
    this.#folder = join(stateFolder, DIRECTORY);
    this.#log = log;
  }

  /**
   * Stores a decision under the next number. If the write fails, the decision is dropped; repeated failures are
   * logged only once.
   */
  keep(
    made: Omit<DecisionRecord, 'number'>,
    actions: readonly string[],
    xml: string,
  ): Promise<void> {
    this.#queue = this.#queue.then(async () => {
      const fault = await this.#write(made, actions, xml).then(() => undefined, String);
      if (fault !== undefined && !this.#isRefused) {
        const text = `could not store scheduler decisions: ${fault}`;
        this.#log(note('warning', 'decisions', text));
      }
      this.#isRefused = fault !== undefined;
    });
    return this.#queue;
  }

  /** Returns the stored decisions, newest first. */
  async list(): Promise<readonly DecisionRecord[]> {
    const kept = await Promise.all(
      (await this.#files()).map(({ number }) => this.#read(number).catch(() => undefined)),
    );
    return kept.flatMap((each) => (each === undefined ? [] : [each.decision])).reverse();
  }

  /** Returns a decision with its input CIB as text, or undefined if it is not stored. */
  async find(number: number): Promise<(KeptDecision & { readonly xml: string }) | undefined> {
    try {
      const kept = await this.#read(number);
      const packed = await readFile(this.#path(number, INPUT));
      return { ...kept, xml: (await unpack(packed)).toString('utf8') };
    } catch {
      return undefined;
    }
  }

  /** Deletes all decisions to free space for the configuration on a full disk. */
  makeRoom(): void {
    if (existsSync(this.#folder))
      this.#log(
        note('warning', 'decisions', 'deleted the stored decisions because the disk is full'),
      );
    rmSync(this.#folder, { recursive: true, force: true });
    // Continue the numbering, so that a number is never reused for a different decision.
    this.#kept = this.#kept?.slice(-1).map(({ number }) => ({ number, bytes: 0 }));
  }

  async #write(
    made: Omit<DecisionRecord, 'number'>,
    actions: readonly string[],
    xml: string,
  ): Promise<void> {
    const kept = await this.#files();
    const number = (kept.at(-1)?.number ?? 0) + 1;
    const record = `${JSON.stringify({ decision: { number, ...made }, actions })}\n`;
    const packed = await pack(xml);
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    try {
      await writeFile(this.#path(number, INPUT), packed, { mode: FILE_MODE });
      await writeFile(this.#path(number, RECORD), record, { mode: FILE_MODE });
    } catch (cause) {
      await this.#remove(number);
      throw cause;
    }
    kept.push({ number, bytes: packed.length + record.length });
    const surplus = surplusDecisionCount(kept);
    for (const old of kept.splice(0, surplus)) await this.#remove(old.number);
  }

  async #files(): Promise<DecisionOnDisk[]> {
    const found = this.#kept ?? (await this.#look());
    // A concurrent call may have finished first, and a write may already have added to its list.
    this.#kept ??= found;
    return this.#kept;
  }

  async #look(): Promise<DecisionOnDisk[]> {
    const names = await readdir(this.#folder).catch(() => []);
    const numbers = names.flatMap((name) => {
      const [, digits] = /^(\d+)\.json$/.exec(name) ?? [];
      return digits === undefined ? [] : [Number(digits)];
    });
    const sizeOf = async (path: string): Promise<number> =>
      (await stat(path).catch(() => undefined))?.size ?? 0;
    const found = numbers.map(async (number) => {
      const sizes = [RECORD, INPUT].map((end) => sizeOf(this.#path(number, end)));
      return { number, bytes: (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0) };
    });
    return (await Promise.all(found)).sort((a, b) => a.number - b.number);
  }

  async #read(number: number): Promise<KeptDecision> {
    return JSON.parse(await readFile(this.#path(number, RECORD), 'utf8')) as KeptDecision;
  }

  async #remove(number: number): Promise<void> {
    for (const end of [RECORD, INPUT]) await rm(this.#path(number, end), { force: true });
  }

  #path(number: number, end: string): string {
    return join(this.#folder, `${number}${end}`);
  }
}

/**
 * Returns how many of the oldest decisions exceed the count or total size limit. `kept` is sorted oldest first; the
 * newest is always kept.
 */
export function surplusDecisionCount(kept: readonly DecisionOnDisk[]): number {
  let bytes = 0;
  const isKept = ({ bytes: size }: DecisionOnDisk, age: number): boolean => {
    bytes += size;
    return age === 0 || (age < COUNT_MAX && bytes <= BYTES_MAX);
  };
  const newestFirst = [...kept].reverse();
  const surplus = newestFirst.findIndex((each, age) => !isKept(each, age));
  return surplus < 0 ? 0 : kept.length - surplus;
}
