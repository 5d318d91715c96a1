/**
 * The state folder while the daemon runs. One write at a time; every write goes to a side file, is flushed,
 * and replaces the old by rename (in a flood of changes, only some do).
 * A failing disk never ends the daemon: it may be the last one running.
 * What could not be written is kept, reported, and written as soon as the disk works again.
 */
import { constants, existsSync, mkdirSync } from 'node:fs';
import { access, copyFile, readdir, readFile, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, type Note, note, sha256 } from '@holdfast/base';
import type { ReplicatedCibDiskEffect } from '@holdfast/controller';
import { CheckpointThrottle } from './checkpoint-throttle.ts';
import { CibFiles, DAEMON_CIB_FILE } from './cib-files.ts';
import { CibVersions, cibVersionFileName } from './cib-versions.ts';
import { DecisionFiles } from './decision-files.ts';
import { hasFileErrorCode, replaceFile, writeFlushed } from './flushed-files.ts';
import {
  type DAEMON_FENCE_HISTORY_FILE,
  daemonIncarnationPath,
  type DAEMON_QUORUM_RECORD_FILE,
  DAEMON_REPLACED_CIB_FILE,
  daemonRingSeqPath,
} from './load-state.ts';

const CHECK_EVERY_MS = 10_000;
/** A write that takes longer is worth a word. */
const SLOW_MS = 10_000;
const CLOSE_MS_MAX = 5000;
/** A disk with less room is not one that a node can begin with. */
const ROOM_BYTES_MIN = 64 * 1024;

const PROBE = 'probe';

/** Small files that are written as a whole; only the newest text counts. */
type RecordName = typeof DAEMON_FENCE_HISTORY_FILE | typeof DAEMON_QUORUM_RECORD_FILE;

type StateFolders = {
  readonly state: string;
  /** Holds copies of the numbers that the ring's thread writes. */
  readonly run: string;
};

/** Holds a timer until `close`. */
export class StateDisk {
  /** What was in force before. */
  readonly versions: CibVersions;
  readonly decisions: DecisionFiles;
  readonly #folder: string;
  readonly #cib: CibFiles;
  readonly #runFolder: string;
  readonly #log: (told: Note) => void;
  readonly #onTried: (trouble: string | undefined) => void;
  readonly #timer: NodeJS.Timeout;
  readonly #records = new Map<RecordName, string>();
  readonly #unwritten = new Set<RecordName>();
  readonly #checkpoints = new CheckpointThrottle(() => {
    void this.#enqueue(() => this.#retryOnFullDisk(() => this.#cib.checkpoint()), false);
  });
  #queue: Promise<void> = Promise.resolve();
  #busySince: number | undefined;
  #trouble: string | undefined;
  /** `cib.xml` was missing, and a change has made a new one: the other files may still be. */
  #isRepairDue = false;
  /** Names of files with configurations that lost against others'. */
  #replaced: readonly string[] = [];

  /** `onTried` is told whenever the disk was tried: undefined, or what is wrong with it. */
  constructor(
    { state, run }: StateFolders,
    log: (told: Note) => void,
    onTried: (trouble: string | undefined) => void,
  ) {
    this.versions = new CibVersions(state, log);
    this.decisions = new DecisionFiles(state, log);
    this.#folder = state;
    this.#cib = new CibFiles(state, (path, text) => this.versions.keep(path, text));
    this.#runFolder = run;
    this.#log = log;
    this.#onTried = onTried;
    this.#look();
    this.#timer = setInterval(() => {
      this.#look();
    }, CHECK_EVERY_MS);
    this.#timer.unref();
  }

  /** What an operator must know; undefined while all is well. */
  get warning(): string | undefined {
    if (this.#trouble === undefined) return undefined;
    return `this node cannot write its state to ${this.#folder} (${this.#trouble}): it keeps running, but the configuration cannot be changed, and holdfastd cannot be restarted here until the disk works`;
  }

  /** Until somebody has looked at them: what was changed while others did not see it, and is not in force. */
  get replacedWarnings(): readonly string[] {
    return this.#replaced.map((name) => {
      const [, mark = ''] = /^cib\.replaced-(?:\d+\.)?(.*)-\w+\.xml$/.exec(name) ?? [];
      const version = decodeURIComponent(mark);
      return `two partitions of the cluster changed the configuration while they were separated, and version ${version} was discarded; to see how it differs, run crm configure diff ${version}`;
    });
  }

  /** Carries out one write of the CIB; the answer is undefined, or the system's own words. */
  carryOut(effect: ReplicatedCibDiskEffect): Promise<string | undefined> {
    if (effect.kind === 'disk-commit') return this.#enqueue(() => this.#commit(), false);
    const write = (): Promise<void> => this.#retryOnFullDisk(() => this.#writeCib(effect));
    return this.#enqueue(write, effect.kind !== 'disk-discard');
  }

  /** Keeps a record; nobody waits for it. */
  keep(name: RecordName, text: string): void {
    this.#records.set(name, text);
    const isQueued = this.#unwritten.has(name);
    this.#unwritten.add(name);
    if (!isQueued || this.#trouble !== undefined) void this.#enqueue(() => this.#writeRecords());
  }

  /** The history, once it has what was committed so far: a change is answered before it becomes a version. */
  async currentVersions(): Promise<CibVersions> {
    await this.#queue;
    return this.versions;
  }

  /** Resolves when everything asked for so far was tried; a disk that hangs is not waited for. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#checkpoints.cancel();
    // Where that fails, the next daemon does it.
    this.#queue = this.#queue.then(() => this.#cib.checkpoint()).catch(() => undefined);
    await Promise.race([this.#queue, sleep(CLOSE_MS_MAX)]);
  }

  #look(): void {
    if (this.#busySince === undefined) void this.#enqueue(() => this.#check());
    else if (performance.now() - this.#busySince > SLOW_MS) this.#judge('a write is hanging');
  }

  /** `isProof`: its success shows that the disk takes writes. A file can be renamed on a full one, or removed. */
  #enqueue(act: () => Promise<void>, isProof = true): Promise<string | undefined> {
    const done = this.#queue.then(async () => {
      this.#busySince = performance.now();
      const fault = await this.#attempt(act);
      this.#busySince = undefined;
      if (isProof || fault !== undefined) this.#judge(fault);
      return fault;
    });
    this.#queue = done.then(() => undefined);
    return done;
  }

  /** Undefined, or the system's own words. */
  async #attempt(act: () => Promise<void>): Promise<string | undefined> {
    try {
      if (!existsSync(this.#folder)) mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
      await act();
      return undefined;
    } catch (cause) {
      return errorMessage(cause);
    }
  }

  #judge(fault: string | undefined): void {
    const wasWell = this.#trouble === undefined;
    this.#trouble = fault;
    if (wasWell && this.warning !== undefined) this.#log(note('critical', 'disk', this.warning));
    if (!wasWell && fault === undefined)
      this.#log(note('notice', 'disk', `${this.#folder} is writable again`));
    this.#onTried(fault);
  }

  /** What helps people alone gives way to the configuration. */
  async #makeRoom(): Promise<void> {
    this.decisions.makeRoom();
    await this.versions.makeRoom();
  }

  async #retryOnFullDisk(act: () => Promise<void>): Promise<void> {
    await act().catch(async (cause: unknown) => {
      if (!hasFileErrorCode(cause, 'ENOSPC')) throw cause;
      await this.#makeRoom();
      await act();
    });
  }

  async #commit(): Promise<void> {
    this.#cib.commit();
    this.#isRepairDue ||= this.#cib.isMissing;
    if (!this.#isRepairDue && this.#checkpoints.postpone()) return;
    // Nobody waits for it; the answers of those who were waiting for the change go first.
    await nextTurn();
    await this.#retryOnFullDisk(() => this.#cib.checkpoint());
  }

  async #writeCib(
    effect: Exclude<ReplicatedCibDiskEffect, { kind: 'disk-commit' }>,
  ): Promise<void> {
    switch (effect.kind) {
      case 'disk-prepare':
        await this.#cib.prepare(effect.text, effect.isKept);
        return;
      case 'disk-discard':
        await this.#cib.discard();
        return;
      case 'disk-store':
        for (const text of effect.replaced ?? []) await this.#keepReplaced(text);
        if (effect.isReplacedSeen === true) await this.#dropReplaced();
        await this.#cib.store(effect.text);
        return;
    }
  }

  /** The same text has the same name, however often it is tried. */
  async #keepReplaced(text: string): Promise<void> {
    const mark = `${cibVersionFileName(text)}-${sha256(text).slice(0, 12)}`;
    const name = `${DAEMON_REPLACED_CIB_FILE}${mark}.xml`;
    await replaceFile(this.#folder, name, text);
    await this.versions.keep(join(this.#folder, name), text);
    await this.#findReplaced();
  }

  /** Somebody has looked at them: they stay in the history alone. */
  async #dropReplaced(): Promise<void> {
    for (const name of this.#replaced) {
      const path = join(this.#folder, name);
      if (await this.versions.keep(path, await readFile(path, 'utf8'))) await rm(path);
    }
    await this.#findReplaced();
  }

  async #findReplaced(): Promise<void> {
    const names = await readdir(this.#folder);
    this.#replaced = names.filter(
      (name) => name.startsWith(DAEMON_REPLACED_CIB_FILE) && name.endsWith('.xml'),
    );
  }

  async #writeRecords(): Promise<void> {
    for (const name of this.#unwritten) {
      const text = this.#records.get(name) ?? '';
      await replaceFile(this.#folder, name, text);
      if (this.#records.get(name) === text) this.#unwritten.delete(name);
    }
  }

  /** Finds a disk that will refuse before it is needed, and one that takes writes again. */
  async #check(): Promise<void> {
    const { stored } = this.#cib;
    if (this.#isRepairDue || this.#cib.isMissing) await this.#repair();
    await this.versions.keepFirst(join(this.#folder, DAEMON_CIB_FILE));
    await this.#findReplaced();
    await access(this.#folder, constants.W_OK);
    const wanted = stateFolderBytesNeeded(stored?.length ?? 0);
    const hasRoom = (await roomIn(this.#folder)) >= wanted;
    if (!hasRoom) await this.#makeRoom();
    if (this.#trouble !== undefined || !hasRoom) await probeStateDisk(this.#folder, wanted);
    await this.#cib.checkpoint();
    await this.#writeRecords();
  }

  /** Somebody has removed what was there; the node has it all in its memory. */
  async #repair(): Promise<void> {
    await this.#cib.repair();
    for (const name of this.#records.keys()) this.#unwritten.add(name);
    for (const pathIn of [daemonIncarnationPath, daemonRingSeqPath])
      await copyFile(pathIn(this.#runFolder), pathIn(this.#folder)).catch(() => undefined);
    this.#isRepairDue = false;
    const words = `the files in ${this.#folder} were missing, and have been written again`;
    this.#log(note('warning', 'disk', words));
  }
}

/** For a configuration of that length: one is in force, another beside it. */
export function stateFolderBytesNeeded(bytes: number): number {
  return Math.max(ROOM_BYTES_MIN, 2 * bytes);
}

/** Rejects where the disk does not take so much. */
export async function probeStateDisk(folder: string, bytes: number): Promise<void> {
  const path = join(folder, PROBE);
  await writeFlushed(path, '0'.repeat(bytes));
  await rm(path, { force: true });
}

async function roomIn(folder: string): Promise<number> {
  const { bavail, bsize, blocks, files, ffree } = await statfs(folder);
  if (files > 0 && ffree === 0) return 0;
  return blocks === 0 ? Infinity : bavail * bsize;
}
