/**
 * Stores scheduler decisions on this node's disk. Each decision has two files: the record and the compressed input
 * CIB. The files are used only for troubleshooting and are deleted if the space is needed.
 */
import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { type Note, note } from '@holdfast/base';
import type { DecisionRecord } from '@holdfast/ipc';
import { decisionTopic, type StoredDecision, surplusDecisions } from './decision-retention.ts';
import { fileExists } from './durable-files.ts';

const DIRECTORY = 'decisions';
const RECORD = '.json';
const INPUT = '.xml.gz';

/** The total size of the inputs that may wait for a slow disk. Further decisions are dropped. */
const PENDING_BYTES_MAX = 8 * 1024 * 1024;

/** Readable only by root, because the input contains passwords. */
const FILE_MODE = 0o600;

const pack = promisify(gzip);
const unpack = promisify(gunzip);

export type KeptDecision = {
  readonly decision: DecisionRecord;
  /** Action descriptions such as `web start on haone`. */
  readonly actions: readonly string[];
};

/** The decision store. Writes are queued and run in the background. */
export class DecisionFiles {
  readonly #folder: string;
  readonly #log: (told: Note) => void;
  /** The stored decisions, oldest first, or undefined until the directory has been read. */
  #kept: StoredDecision[] | undefined;
  #queue: Promise<void> = Promise.resolve();
  #pendingBytes = 0;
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
    if (this.#pendingBytes > PENDING_BYTES_MAX) return Promise.resolve();
    this.#pendingBytes += xml.length;
    this.#queue = this.#queue.then(async () => {
      const fault = await this.#write(made, actions, xml).then(() => undefined, String);
      this.#pendingBytes -= xml.length;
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
    const decisions: DecisionRecord[] = [];
    for (const { number } of (await this.#files()).toReversed()) {
      const kept = await this.#read(number).catch(() => undefined);
      if (kept !== undefined) decisions.push(kept.decision);
    }
    return decisions;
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
  async makeRoom(): Promise<void> {
    if (await fileExists(this.#folder))
      this.#log(
        note('warning', 'decisions', 'deleted the stored decisions because the disk is full'),
      );
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 2 });
    // Continue the numbering, so that a number is never reused for a different decision.
    this.#kept = this.#kept?.slice(-1).map(({ number }) => ({ number, bytes: 0, topic: '' }));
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
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    try {
      await writeFile(this.#path(number, INPUT), packed, { mode: FILE_MODE });
      await writeFile(this.#path(number, RECORD), record, { mode: FILE_MODE });
    } catch (cause) {
      await this.#remove(number);
      throw cause;
    }
    kept.push({ number, bytes: packed.length + record.length, topic: decisionTopic(made) });
    for (const old of surplusDecisions(kept)) {
      kept.splice(kept.indexOf(old), 1);
      await this.#remove(old.number);
    }
  }

  async #files(): Promise<StoredDecision[]> {
    const found = this.#kept ?? (await this.#look());
    // A concurrent call may have finished first, and a write may already have added to its list.
    this.#kept ??= found;
    return this.#kept;
  }

  async #look(): Promise<StoredDecision[]> {
    const names = await readdir(this.#folder).catch(() => []);
    const numbers = names.flatMap((name) => {
      const [, digits] = /^(\d+)\.json$/.exec(name) ?? [];
      return digits === undefined ? [] : [Number(digits)];
    });
    const sizeOf = async (path: string): Promise<number> =>
      (await stat(path).catch(() => undefined))?.size ?? 0;
    const found: StoredDecision[] = [];
    // One file is read at a time, so that a hanging disk occupies only one thread of the pool.
    for (const number of numbers.sort((a, b) => a - b)) {
      const bytes =
        (await sizeOf(this.#path(number, RECORD))) + (await sizeOf(this.#path(number, INPUT)));
      const topic = await this.#read(number)
        .then(({ decision }) => decisionTopic(decision))
        .catch(() => '');
      found.push({ number, bytes, topic });
    }
    return found;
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
