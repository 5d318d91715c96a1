/**
 * Manages the state directory while the daemon runs. Writes are serialized. Each write goes to a temporary file, which
 * is flushed and renamed over the old file; during a burst of changes, only some of these files are renamed.
 *
 * A failing disk never terminates the daemon, which may be the last one running. Data that could not be written is
 * kept in memory, the failure is reported, and the write is retried as soon as the disk works again.
 */
import { constants } from 'node:fs';
import { access, copyFile, mkdir, readdir, readFile, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { hasErrorCode, note, type Note, sha256 } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import type { ReplicatedCibDiskEffect, StoppedNodes } from '@holdfast/controller';
import { CheckpointThrottle } from './checkpoint-throttle.ts';
import { CibFiles, CIB_FILE } from './cib-files.ts';
import { CibVersions, cibVersionFileName } from './cib-versions.ts';
import { DecisionFiles } from './decision-files.ts';
import { DISK_HANGS, type DiskOperation, DiskQueue } from './disk-queue.ts';
import { storeRememberedNodes } from './remembered-nodes.ts';
import { fileExists, writeFlushed } from './durable-files.ts';
import {
  type FENCE_HISTORY_FILE,
  type OVERRIDES_FILE,
  type REHEARSAL_FILE,
  type INCIDENTS_FILE,
  type OUTAGES_FILE,
  type STARTS_FILE,
  type POWER_ON_FILE,
  type SHUTDOWN_FILE,
  type POWER_RECORDS_FILE,
  incarnationPath,
  type QUORUM_RECORD_FILE,
  REPLACED_CIB_FILE,
  ringSeqPath,
} from './load-state.ts';

const CHECK_EVERY_MS = 10_000;
/** Only a flushed write shows that a disk hangs, but frequent ones would wear out flash storage. */
const CHECKS_PER_WRITE = 6;
const CLOSE_MS_MAX = 5000;
/** Minimum free space for a node to start. */
const ROOM_BYTES_MIN = 64 * 1024;

const PROBE = 'probe';

/** Small files that are always rewritten completely; only the newest content matters. */
type RecordName =
  | typeof FENCE_HISTORY_FILE
  | typeof SHUTDOWN_FILE
  | typeof POWER_ON_FILE
  | typeof POWER_RECORDS_FILE
  | typeof QUORUM_RECORD_FILE
  | typeof REHEARSAL_FILE
  | typeof INCIDENTS_FILE
  | typeof OUTAGES_FILE
  | typeof STARTS_FILE
  | typeof OVERRIDES_FILE;

type StateDirectories = {
  readonly state: string;
  /** Holds copies of the sequence numbers that the ring thread writes. */
  readonly run: string;
};

/** Keeps a timer running until `close` is called. */
export class StateDisk {
  /** The history of earlier configurations. */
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
  readonly #queue = new DiskQueue(() => {
    this.#judge(DISK_HANGS);
  });
  #checks = 0;
  #trouble: string | undefined;
  /** Set if `cib.xml` was missing and a change has recreated it. The other files may still be missing. */
  #isRepairDue = false;
  /** Names of the files with configurations that lost a conflict with other members. */
  #replaced: readonly string[] = [];

  /** `onTried` is called after each disk access with the error, or with undefined on success. */
  constructor(
    { state, run }: StateDirectories,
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

  get directory(): string {
    return this.#folder;
  }

  /** A warning for the operator, or undefined if the disk works. */
  get warning(): string | undefined {
    if (this.#trouble === undefined) return undefined;
    return `this node cannot write its state to ${this.#folder} (${this.#trouble}): it will keep running, but the configuration cannot be changed and holdfastd cannot be restarted here until the disk is working again`;
  }

  /**
   * Warnings about changes that were made in another partition and discarded. They persist until an administrator has
   * viewed those versions.
   */
  get replacedWarnings(): readonly string[] {
    return this.#replaced.map((name) => {
      const [, mark = ''] = /^cib\.replaced-(?:\d+\.)?(.*)-\w+\.xml$/.exec(name) ?? [];
      const version = decodeURIComponent(mark);
      return `two partitions of the cluster changed the configuration while they were separated, and version ${version} was discarded; to see how it differs, run crm configure diff ${version}`;
    });
  }

  /** Performs one CIB write. Resolves with the system's error message, or with undefined on success. */
  carryOut(effect: ReplicatedCibDiskEffect): Promise<string | undefined> {
    if (effect.kind === 'disk-commit') return this.#enqueue(() => this.#commit(), false, 'commit');
    const write = (): Promise<void> => this.#retryOnFullDisk(() => this.#writeCib(effect));
    return effect.kind === 'disk-discard'
      ? this.#enqueue(write, false, 'discard')
      : this.#enqueue(write);
  }

  /** Resolves with true if the disk has no known problem and has completed a flushed write. */
  async probe(): Promise<boolean> {
    if (this.#trouble !== undefined) return false;
    return (await this.#enqueue(() => probeStateDisk(this.#folder, 1))) === undefined;
  }

  /** Stores a record in the background. */
  keep(name: RecordName, text: string): void {
    this.#records.set(name, text);
    const isQueued = this.#unwritten.has(name);
    this.#unwritten.add(name);
    if (!isQueued || this.#trouble !== undefined) void this.#enqueue(() => this.#writeRecords());
  }

  /** Stores a record, and resolves when the write has been attempted. */
  async keepNow(name: RecordName, text: string): Promise<void> {
    this.#records.set(name, text);
    this.#unwritten.add(name);
    await this.#enqueue(() => this.#retryOnFullDisk(() => this.#writeRecords()));
  }

  /** Stores the list in the background. If that fails, a node that is already down may be fenced. */
  rememberNodes(nodes: StoppedNodes): void {
    void this.#enqueue(() => storeRememberedNodes(this.#folder, nodes));
  }

  /**
   * Returns the history once pending writes have finished. The wait is needed because a change is acknowledged before
   * it is added to the history.
   */
  async currentVersions(): Promise<CibVersions> {
    await this.#enqueue(() => Promise.resolve(), false);
    return this.versions;
  }

  /** Resolves when all pending writes have been attempted, or after a timeout if the disk hangs. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#checkpoints.cancel();
    // If the checkpoint fails, the next daemon will complete it.
    const checkpoint = this.#queue.add({
      run: () => this.#cib.checkpoint(),
      onEnd: () => undefined,
    });
    await Promise.race([checkpoint, sleep(CLOSE_MS_MAX)]);
  }

  #look(): void {
    if (this.#queue.isIdle) void this.#enqueue(() => this.#check());
  }

  /**
   * Queues a disk operation. `isProof` means that success shows the disk to be writable. This is not true of renames
   * and deletions, which succeed even on a full disk.
   */
  #enqueue(
    act: () => Promise<void>,
    isProof = true,
    deferredAs?: DiskOperation['deferredAs'],
  ): Promise<string | undefined> {
    const run = async (): Promise<void> => {
      if (!(await fileExists(this.#folder)))
        await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      await act();
    };
    const onEnd = (fault: string | undefined): void => {
      if (isProof || fault !== undefined) this.#judge(fault);
    };
    return this.#queue.add({ run, onEnd, deferredAs });
  }

  #judge(fault: string | undefined): void {
    const wasWell = this.#trouble === undefined;
    this.#trouble = fault;
    if (wasWell && this.warning !== undefined) this.#log(note('critical', 'disk', this.warning));
    if (!wasWell && fault === undefined)
      this.#log(note('notice', 'disk', `${this.#folder} is writable again`));
    this.#onTried(fault);
  }

  /** Deletes diagnostic data to make space for the configuration. */
  async #makeRoom(): Promise<void> {
    await this.decisions.makeRoom();
    await this.versions.makeRoom();
  }

  async #retryOnFullDisk(act: () => Promise<void>): Promise<void> {
    await act().catch(async (cause: unknown) => {
      if (!hasErrorCode(cause, 'ENOSPC')) throw cause;
      await this.#makeRoom();
      await act();
    });
  }

  async #commit(): Promise<void> {
    this.#cib.commit();
    this.#isRepairDue ||= await this.#cib.isMissing();
    if (!this.#isRepairDue && this.#checkpoints.postpone()) return;
    // The checkpoint is not urgent; let the responses to the waiting clients go out first.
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

  /** Saves a discarded configuration. The name depends only on the text, so retries are idempotent. */
  async #keepReplaced(text: string): Promise<void> {
    const mark = `${cibVersionFileName(text)}-${sha256(text).slice(0, 12)}`;
    const name = `${REPLACED_CIB_FILE}${mark}.xml`;
    await replaceFile(join(this.#folder, name), text, { mode: 0o600 });
    await this.versions.keep(join(this.#folder, name), text);
    await this.#findReplaced();
  }

  /** Removes the discarded configurations once an administrator has viewed them. They remain in the history. */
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
      (name) => name.startsWith(REPLACED_CIB_FILE) && name.endsWith('.xml'),
    );
  }

  async #writeRecords(): Promise<void> {
    for (const name of this.#unwritten) {
      const text = this.#records.get(name) ?? '';
      await replaceFile(join(this.#folder, name), text, { mode: 0o600 });
      this.#unwritten.delete(name);
      // A record that has changed during the write goes to the end of the set, where this loop visits it again.
      if (this.#records.get(name) !== text) this.#unwritten.add(name);
    }
  }

  /** Periodic check that detects a disk failure before the disk is needed, and detects when the disk has recovered. */
  async #check(): Promise<void> {
    const { stored } = this.#cib;
    if (this.#isRepairDue || (await this.#cib.isMissing())) await this.#repair();
    await this.versions.keepFirst(join(this.#folder, CIB_FILE));
    await this.#findReplaced();
    await access(this.#folder, constants.W_OK);
    const wanted = stateDirectoryBytesNeeded(stored?.length ?? 0);
    const hasRoom = (await roomIn(this.#folder)) >= wanted;
    if (!hasRoom) await this.#makeRoom();
    this.#checks += 1;
    if (this.#trouble !== undefined || !hasRoom) await probeStateDisk(this.#folder, wanted);
    else if (this.#checks % CHECKS_PER_WRITE === 0) await probeStateDisk(this.#folder, 1);
    await this.#cib.checkpoint();
    await this.#writeRecords();
  }

  /** Restores externally deleted files from the node's memory. */
  async #repair(): Promise<void> {
    await this.#cib.repair();
    for (const name of this.#records.keys()) this.#unwritten.add(name);
    for (const pathIn of [incarnationPath, ringSeqPath])
      await copyFile(pathIn(this.#runFolder), pathIn(this.#folder)).catch(() => undefined);
    this.#isRepairDue = false;
    const words = `the files in ${this.#folder} were missing and have been recreated`;
    this.#log(note('warning', 'disk', words));
  }
}

/** Returns the space needed for a configuration of this size: one committed copy and one prepared copy. */
export function stateDirectoryBytesNeeded(bytes: number): number {
  return Math.max(ROOM_BYTES_MIN, 2 * bytes);
}

/** Throws if the disk cannot store that many bytes. */
export async function probeStateDisk(directory: string, bytes: number): Promise<void> {
  const path = join(directory, PROBE);
  await writeFlushed(path, '0'.repeat(bytes));
  await rm(path, { force: true });
}

async function roomIn(directory: string): Promise<number> {
  const { bavail, bsize, blocks, files, ffree } = await statfs(directory);
  if (files > 0 && ffree === 0) return 0;
  return blocks === 0 ? Infinity : bavail * bsize;
}
