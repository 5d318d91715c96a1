/**
 * Records the operations in progress under `run/`, so that the next daemon can kill whatever this one leaves behind.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage, parseJson } from '@holdfast/base';
import { type InterruptedOperation, isStateChangingOperation } from '@holdfast/executor';
import { AgentRunRecordFile } from './line-file.ts';
import { identifyProcess, type ProcessId } from '../process/process-tree.ts';

/** The record of a resource operation, a fence agent run or an agent query. */
export type AgentRunRecord = InterruptedOperation & {
  /** The mark that the run's processes carry in their environment. */
  readonly mark: string;
  /** The daemon that started the run. `boot` is the boot ID, which is recorded because no process survives a reboot. */
  readonly daemon: ProcessId;
  readonly boot: string;
  /** The run's first process, if it has one. */
  readonly process?: ProcessId | undefined;
  /** Set if the run's processes have exited but the state of the resource is still unknown. */
  readonly isInterrupted?: true | undefined;
};

/** Returns true if the operation may change the state of a service. */
export function agentMayChangeService({
  agent,
  task,
}: Pick<AgentRunRecord, 'agent' | 'task'>): boolean {
  return agent.class !== 'stonith' && isStateChangingOperation(task);
}

function recordsPath(root: string): string {
  return join(root, 'run/holdfast/operations');
}

/** Returns the kernel's boot ID, which changes at every boot. */
export function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
}

export class AgentRunRecords {
  readonly #file: AgentRunRecordFile;
  readonly #records: (AgentRunRecord | undefined)[];
  readonly #boot = bootId();
  readonly #daemon: ProcessId;

  /** Throws if the file exists but cannot be read. */
  constructor(root: string) {
    this.#file = new AgentRunRecordFile(recordsPath(root));
    this.#records = this.#file.lines.map(parse);
    this.#daemon = identifyProcess(process.pid) ?? { pid: process.pid, startTime: '' };
  }

  all(): readonly AgentRunRecord[] {
    return this.#records.filter((record) => record !== undefined);
  }

  /** Adds a record. Returns undefined on success, otherwise an error message. */
  add(record: Omit<AgentRunRecord, 'daemon' | 'boot'>): string | undefined {
    const free = this.#records.findIndex((each) => each === undefined);
    const index = free === -1 ? this.#records.length : free;
    return this.#put(index, { ...record, daemon: this.#daemon, boot: this.#boot });
  }

  /** Records the run's process. Its descendants belong to the run regardless of their environment. */
  addProcess(mark: string, pid: number): void {
    const process = identifyProcess(pid);
    if (process !== undefined) this.#change(mark, (record) => ({ ...record, process }));
  }

  /**
   * Records that the run's processes have exited but the resource still has to be stopped. `isDone` means that the
   * stop is required even though the operation succeeded.
   */
  interrupt(mark: string, isDone = false): void {
    const change = { process: undefined, isInterrupted: true, isDone } as const;
    this.#change(mark, (record) => ({ ...record, ...change }));
  }

  remove(mark: string): void {
    this.#change(mark, () => undefined);
  }

  /** Removes the interrupted records of a resource whose state is known again. */
  settle(resource: string): void {
    for (const record of this.all())
      if (record.isInterrupted && record.resource === resource) this.remove(record.mark);
  }

  close(): void {
    this.#file.close();
  }

  #change(mark: string, change: (record: AgentRunRecord) => AgentRunRecord | undefined): void {
    const index = this.#records.findIndex((each) => each?.mark === mark);
    const record = this.#records[index];
    if (record !== undefined) this.#put(index, change(record));
  }

  #put(index: number, record: AgentRunRecord | undefined): string | undefined {
    try {
      this.#file.write(index, record === undefined ? '' : JSON.stringify(record));
    } catch (cause) {
      const words = errorMessage(cause);
      return `${this.#file.path} cannot be written: ${words}`;
    }
    this.#records[index] = record;
    return undefined;
  }
}

/** Parses a record. Returns undefined for an empty or corrupt line. */
function parse(line: string): AgentRunRecord | undefined {
  return line === '' ? undefined : (parseJson(line) as AgentRunRecord | undefined);
}
