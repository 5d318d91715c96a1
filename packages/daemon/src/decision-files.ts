/**
 * Decisions on this node's disk, each with the CIB that it was made from: two files, the record and the packed
 * input. They help people; whoever needs the room more gets it.
 */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { type Note, note } from '@holdfast/base';
import type { DecisionRecord } from '@holdfast/ipc';

const FOLDER = 'decisions';
const RECORD = '.json';
const INPUT = '.xml.gz';

const COUNT_MAX = 500;
const BYTES_MAX = 32 * 1024 * 1024;

/** Only root may read it: it holds passwords. */
const FILE_MODE = 0o600;

const pack = promisify(gzip);
const unpack = promisify(gunzip);

export type KeptDecision = {
  readonly decision: DecisionRecord;
  /** `web start on haone` */
  readonly actions: readonly string[];
};

type DecisionOnDisk = { readonly number: number; readonly bytes: number };

/** One after the other is written; nobody waits for it. */
export class DecisionFiles {
  readonly #folder: string;
  readonly #log: (told: Note) => void;
  /** The oldest first; undefined: not looked at yet. */
  #kept: DecisionOnDisk[] | undefined;
  #queue: Promise<void> = Promise.resolve();
  #isRefused = false;

  constructor(stateFolder: string, log: (told: Note) => void) {
    this.#folder = join(stateFolder, FOLDER);
    this.#log = log;
  }

  /** Gives it the next number. One that the disk refuses is told once, and not kept. */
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

  /** The newest first. */
  async list(): Promise<readonly DecisionRecord[]> {
    const kept = await Promise.all(
      (await this.#files()).map(({ number }) => this.#read(number).catch(() => undefined)),
    );
    return kept.flatMap((each) => (each === undefined ? [] : [each.decision])).reverse();
  }

  /** With the CIB as text; undefined: there is none, or no longer. */
  async find(number: number): Promise<(KeptDecision & { readonly xml: string }) | undefined> {
    try {
      const kept = await this.#read(number);
      const packed = await readFile(this.#path(number, INPUT));
      return { ...kept, xml: (await unpack(packed)).toString('utf8') };
    } catch {
      return undefined;
    }
  }

  /** A full disk needs its room for the configuration: all go. */
  makeRoom(): void {
    if (existsSync(this.#folder))
      this.#log(
        note('warning', 'decisions', 'deleted the stored decisions because the disk is full'),
      );
    rmSync(this.#folder, { recursive: true, force: true });
    // Numbers go on: nobody is to find another decision under one that he knows.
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
    this.#kept ??= await this.#look();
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

/** How many of these, the oldest first, are too many or too large together. The newest always stays. */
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
