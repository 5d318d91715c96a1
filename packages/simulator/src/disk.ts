/**
 * A node's stable storage. The CIB is written in time and may be lost by a crash until the answer was due, and a
 * rename until the next write; the ring sequence and the quorum record are written at once, as the daemon does.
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
  /** The planted fault: answered at once, on the platter so much later; undefined: honest. */
  readonly #lagMs: number | undefined;
  /** What survives a crash. */
  readonly #files: Files = { cib: undefined, side: undefined };
  /** The last rename was not flushed, and this is what was there before. */
  #beforeRename: Files | undefined;
  /** What a process that reads now would see. */
  #cached: Files = { cib: undefined, side: undefined };
  #era = 0;
  /** Work not yet on the platter, oldest first. */
  #waiting: { readonly work: DiskWork; readonly failure: string | undefined }[] = [];
  #busyUntil = 0;
  isFull = false;
  readonly pace: DiskPace = { msMin: 1, msMax: 15 };
  ringSeq = 0;
  quorum: QuorumRecord | undefined = undefined;
  fences: string | undefined = undefined;
  /** In memory, not on the platter: lost when the power is. */
  attributes: RejoinAttributes | undefined = undefined;
  /** What a daemon that left cleanly hands to the next one; lost with the power. */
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

  /** One piece of work after the other; the answer comes when it is done. */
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

  /** The process is gone. Of what was under way, the first pieces may still have been done. */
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

  /** What the node finds at its start. */
  read(): NodeDisk {
    const files = { ...this.#files };
    takePrepared(files);
    const { quorum, fences, attributes } = this;
    return { ...readFile(files.cib), quorum, fences, attributes };
  }

  /** Also consumes the list of stopped nodes, which only one daemon may use. */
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

/** What the daemon does at its start: what was prepared last takes the place of what is older. */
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
