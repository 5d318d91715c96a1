/**
 * Simulates a node's stable storage.
 *
 * CIB writes take time. A write can be lost in a crash until it is acknowledged, and a rename can be lost until the
 * next write. The ring sequence number and the quorum record are written synchronously, as in the daemon.
 */
import { assert, type Prng } from '@holdfast/base';
import { type CibFile, decodeCibFile, emptyCib, isNewerCibFile } from '@holdfast/cib';
import type { RejoinAttributes, ReplicatedCibDiskEffect, StoppedNodes } from '@holdfast/controller';
import type { NodeDisk, NodeEffect } from '@holdfast/node';
import type { QuorumRecord } from '@holdfast/quorum';
import type { Context } from '../core/context.ts';
import { between } from '../core/random.ts';

type Files = { cib: string | undefined; prepared: string | undefined };

type Work =
  | ReplicatedCibDiskEffect
  | (NodeEffect & { kind: 'persist-power-on' | 'persist-resume' });

type Write = { readonly work: Work; readonly failure: string | undefined };

const WRITE_MS_MAX = 15;

export class Disk {
  isFull = false;
  /** Unlike a full disk, a read-only one cannot delete files either. */
  isReadOnly = false;
  writeMsMax = WRITE_MS_MAX;
  /** No new write completes before this time. */
  hangsUntil = 0;
  ringSeq = 0;
  quorum: QuorumRecord | undefined;
  fences: string | undefined;
  powerRecords: string | undefined;
  powerOn: string | undefined;
  resume: NodeDisk['resume'];
  /** The node's transient attributes, which are kept in memory and lost on a power failure. */
  attributes: RejoinAttributes | undefined;
  /** The definitions of the active resources, which are lost on a power failure too. */
  active: NodeDisk['active'];
  /** State that a daemon passes to its successor after a clean shutdown. It is lost on a power failure. */
  stopped: StoppedNodes | undefined;
  /** The same, but in the state directory. */
  remembered: StoppedNodes | undefined;
  /** If set, the next daemon starts in safe mode. */
  safeMode: NodeDisk['safeMode'];
  readonly #context: Context;
  readonly #random: Prng;
  #files: Files;
  /** The contents before the last rename, if that rename has not been flushed. */
  #beforeRename: Files | undefined;
  /** The writes that are not complete, oldest first. */
  #pending: Write[] = [];
  #busyUntil = 0;

  constructor(context: Context, node: string, cibFile: string | undefined) {
    this.#context = context;
    this.#random = context.random(`disk ${node}`);
    this.#files = { cib: cibFile, prepared: undefined };
  }

  heal(): void {
    this.isFull = false;
    this.isReadOnly = false;
    this.writeMsMax = WRITE_MS_MAX;
  }

  /** Returns true if a write would succeed at once. */
  isHealthy(): boolean {
    const isPrompt = this.writeMsMax === WRITE_MS_MAX && this.hangsUntil <= this.#context.now();
    return isPrompt && !this.isFull && !this.isReadOnly;
  }

  /** Queues a write. Writes run sequentially, and `done` is called on completion, with the error if there is one. */
  submit(work: Work, done: (failure: string | undefined) => void): void {
    const { queue } = this.#context;
    const write = { work, failure: this.#failureOf(work) };
    this.#pending.push(write);
    this.#busyUntil =
      Math.max(queue.now(), this.#busyUntil, this.hangsUntil) +
      between(this.#random, 1, this.writeMsMax);
    queue.at(this.#busyUntil, () => {
      if (this.#pending[0] !== write) return;
      this.#pending.shift();
      this.#complete(write);
      done(write.failure);
    });
  }

  /** Completes the pending writes of the record, as a daemon does that leaves the cluster. */
  flushResumeRecord(): void {
    const writes = this.#pending.filter(({ work }) => work.kind === 'persist-resume');
    for (const write of writes) this.#complete(write);
    this.#pending = this.#pending.filter((write) => !writes.includes(write));
  }

  /** Simulates a crash of the daemon or of the machine. A random number of the pending writes may have completed. */
  crash(isPowerLost: boolean): void {
    const completed = this.#random.below(this.#pending.length + 1);
    for (const write of this.#pending.slice(0, completed)) this.#complete(write);
    this.#pending = [];
    this.#busyUntil = 0;
    if (isPowerLost) {
      if (this.#beforeRename !== undefined && this.#random.chance(1, 2))
        this.#files = this.#beforeRename;
      this.attributes = undefined;
      this.active = undefined;
      this.stopped = undefined;
    }
    this.#beforeRename = undefined;
    this.#files = recovered(this.#files);
  }

  /** Returns the state that a daemon would find at startup. */
  read(): NodeDisk {
    const { quorum, fences, powerRecords, powerOn, attributes, active } = this;
    return {
      ...decodedFiles.getOrInsertComputed(this.#files, (files) => decode(recovered(files).cib)),
      quorum,
      fences,
      powerRecords,
      powerOn,
      attributes,
      active,
    };
  }

  /** Like `read`, but also consumes the list of stopped nodes, which only one daemon may use. */
  readAtStart(): NodeDisk {
    const { stopped, remembered, safeMode, resume } = this;
    if (resume === 'void') this.resume = undefined;
    this.stopped = undefined;
    this.remembered = undefined;
    return { ...this.read(), stopped, remembered, safeMode, resume };
  }

  #failureOf(work: Work): string | undefined {
    const needsSpace = 'text' in work || ('record' in work && work.record !== null);
    const deletesClaim = 'record' in work && typeof this.resume === 'object' && this.resume.isLast;
    if (this.isReadOnly && (needsSpace || deletesClaim)) return 'EROFS: read-only file system';
    return this.isFull && needsSpace ? 'ENOSPC: no space left on device' : undefined;
  }

  #complete({ work, failure }: Write): void {
    if (failure !== undefined) return;
    this.#beforeRename = work.kind === 'disk-commit' ? this.#files : undefined;
    if (work.kind === 'persist-power-on') this.powerOn = work.text;
    else if (work.kind === 'persist-resume') this.resume = work.record ?? undefined;
    else this.#files = filesAfter(this.#files, work);
  }
}

/** Some checks read the disk after every event. */
const decodedFiles = new WeakMap<Files, CibFile>();

function decode(text: string | undefined): CibFile {
  if (text === undefined) return { root: emptyCib(), term: 0 };
  const read = decodeCibFile(text);
  assert(read.ok, 'a completely written file can be decoded');
  return read.value;
}

/** Performs the daemon's startup recovery: a prepared file replaces the CIB file if it is newer. */
function recovered({ cib, prepared }: Files): Files {
  const isNewer = prepared !== undefined && isNewerCibFile(decode(prepared), decode(cib));
  return { cib: isNewer ? prepared : cib, prepared: undefined };
}

function filesAfter({ cib, prepared }: Files, work: ReplicatedCibDiskEffect): Files {
  switch (work.kind) {
    case 'disk-prepare':
      return { cib, prepared: work.isKept ? work.text : undefined };
    case 'disk-discard':
      return { cib, prepared: undefined };
    case 'disk-store':
      return { cib: work.text, prepared: undefined };
    case 'disk-commit':
      assert(prepared !== undefined, 'a commit follows a prepare');
      return { cib: prepared, prepared: undefined };
  }
}
