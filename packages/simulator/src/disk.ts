/**
 * Simulates a node's stable storage.
 *
 * CIB writes take time. A write can be lost in a crash until it is due to be acknowledged, and a rename can be lost
 * until the next write. The ring sequence number and the quorum record are written synchronously, as in the daemon.
 */
import { assert } from '@holdfast/base';
import { type CibFile, decodeCibFile, emptyCib, isNewerCibFile } from '@holdfast/cib';
import type { StoppedNodes, RejoinAttributes } from '@holdfast/controller';
import type { NodeDisk } from '@holdfast/node';
import type { QuorumRecord } from '@holdfast/quorum';
import type { SimulatedHostSetup } from './host-setup.ts';
import { drawInSimulation, type SimulationContext } from './simulation-context.ts';

type DiskWork =
  | {
      readonly kind: 'disk-prepare';
      readonly token: number;
      readonly text: string;
      readonly isKept: boolean;
    }
  | { readonly kind: 'disk-commit'; readonly token: number }
  | { readonly kind: 'disk-discard'; readonly token: number }
  | { readonly kind: 'disk-store'; readonly token: number; readonly text: string };

export type SimulatedDiskAnswer = { readonly token: number; readonly failure: string | undefined };

type Files = { cib: string | undefined; side: string | undefined };

type DiskPace = { msMin: number; msMax: number };

export class SimulatedDisk {
  readonly #stage: SimulationContext;
  readonly #neglect: SimulatedHostSetup['attributeNeglect'];
  /** Injected bug: the delay between acknowledging a write and making it durable. Undefined for a correct disk. */
  readonly #lagMs: number | undefined;
  /** The contents that survive a crash. */
  readonly #files: Files = { cib: undefined, side: undefined };
  /** The contents before the last rename, if that rename has not been flushed. */
  #beforeRename: Files | undefined;
  /** The contents that a process would read now. */
  #cached: Files = { cib: undefined, side: undefined };
  #era = 0;
  /** Operations that are not yet durable, oldest first. */
  #waiting: { readonly work: DiskWork; readonly failure: string | undefined }[] = [];
  #busyUntil = 0;
  isFull = false;
  readonly pace: DiskPace = { msMin: 1, msMax: 15 };
  ringSeq = 0;
  quorum: QuorumRecord | undefined = undefined;
  fences: string | undefined = undefined;
  /** Kept in memory rather than on disk, and lost on power failure. */
  attributes: RejoinAttributes | undefined = undefined;
  /** State that a daemon passes to its successor after a clean shutdown. Lost on power failure. */
  stopped: StoppedNodes | undefined = undefined;

  constructor(
    stage: SimulationContext,
    {
      firstCib: cib,
      diskLagMs: lagMs,
      attributeNeglect,
    }: Pick<SimulatedHostSetup, 'firstCib' | 'diskLagMs' | 'attributeNeglect'>,
  ) {
    this.#stage = stage;
    this.#neglect = attributeNeglect;
    this.#lagMs = lagMs;
    this.#files.cib = cib;
    this.#cached = { ...this.#files };
  }

  /** Queues an operation. Operations run sequentially, and `answer` is called on completion. */
  ask(work: DiskWork, answer: (answer: SimulatedDiskAnswer) => void): void {
    const { agenda, dice } = this.#stage;
    const failure =
      this.isFull && !/commit|discard/.test(work.kind)
        ? 'ENOSPC: no space left on device'
        : undefined;
    const entry = { work, failure };
    this.#waiting.push(entry);
    const era = this.#era;
    const done =
      Math.max(agenda.now(), this.#busyUntil) +
      drawInSimulation(dice, this.pace.msMin, this.pace.msMax);
    this.#busyUntil = done;
    agenda.at(this.#lagMs === undefined ? done : done + this.#lagMs, () => {
      if (era === this.#era) this.#settle();
    });
    agenda.at(done, () => {
      if (era !== this.#era) return;
      if (failure === undefined) carryOut(this.#cached, work);
      answer({ token: work.token, failure });
    });
  }

  /** Simulates a crash. A random prefix of the pending operations may still have been completed. */
  crash(isPowerLost: boolean): void {
    this.#era += 1;
    const isLost = isPowerLost ? this.#neglect !== 'stale' : this.#neglect === 'lost';
    if (isLost) this.attributes = undefined;
    this.stopped = undefined;
    this.#busyUntil = 0;
    const survives =
      isPowerLost && this.#lagMs !== undefined
        ? 0
        : this.#stage.dice.below(this.#waiting.length + 1);
    for (const { work, failure } of this.#waiting.slice(0, survives)) {
      if (failure === undefined) this.#toPlatter(work);
    }
    this.#waiting = [];
    if (isPowerLost && this.#beforeRename !== undefined && this.#stage.dice.chance(1, 2))
      Object.assign(this.#files, this.#beforeRename);
    this.#beforeRename = undefined;
    if (!isPowerLost && this.#lagMs !== undefined) Object.assign(this.#files, this.#cached);
    takePrepared(this.#files);
    this.#cached = { ...this.#files };
  }

  /** Returns the state that the node finds at startup. */
  read(): NodeDisk {
    const files = { ...this.#files };
    takePrepared(files);
    const { quorum, fences, attributes } = this;
    return { ...readFile(files.cib), quorum, fences, attributes };
  }

  /** Like `read`, but also consumes the list of stopped nodes, which only one daemon may use. */
  readAtStart(): NodeDisk {
    const { stopped } = this;
    this.stopped = undefined;
    return { ...this.read(), stopped };
  }

  #settle(): void {
    const first = this.#waiting.shift();
    if (first?.failure === undefined && first !== undefined) this.#toPlatter(first.work);
  }

  #toPlatter(work: DiskWork): void {
    this.#beforeRename = work.kind === 'disk-commit' ? { ...this.#files } : undefined;
    carryOut(this.#files, work);
  }
}

function readFile(text: string | undefined): CibFile {
  if (text === undefined) return { root: emptyCib(), term: 0 };
  const read = decodeCibFile(text);
  assert(read.ok, 'a completely written file can be decoded');
  return read.value;
}

/** Performs the daemon's startup recovery: a prepared file replaces the CIB file if it is newer. */
function takePrepared(files: Files): void {
  const { cib, side } = files;
  if (side !== undefined && isNewerCibFile(readFile(side), readFile(cib))) files.cib = side;
  files.side = undefined;
}

function carryOut(files: Files, work: DiskWork): void {
  switch (work.kind) {
    case 'disk-prepare':
      files.side = work.isKept ? work.text : undefined;
      return;
    case 'disk-discard':
      files.side = undefined;
      return;
    case 'disk-store':
      files.cib = work.text;
      files.side = undefined;
      return;
    case 'disk-commit':
      assert(files.side !== undefined, 'a commit follows a prepare');
      files.cib = files.side;
      files.side = undefined;
      return;
  }
}
