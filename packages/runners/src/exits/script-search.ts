/**
 * Finds the processes of a resource whose agent is an OCF script or an init script.
 *
 * The search may include an unrelated process, whose exit then causes one unnecessary monitor. The result must
 * therefore never be used to signal a process or to decide whether a resource is running.
 */
import { constants } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { monotonicNow } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import { identifyProcess, type ProcessId } from '../process/process-tree.ts';
import { WATCHED_PROCESSES_MAX } from './declared-processes.ts';
import { listOrphanProcesses, type OrphanProcess, processStartMs } from './orphans.ts';
import { ResourceProcessRecords } from './process-records.ts';

/** One scan of /proc serves all waiting searches. The pause after a scan limits scans to 5% of the time. */
const SCAN_PAUSE_MS_MIN = 100;
const SCAN_PAUSE_FACTOR = 20;

/** The start times in /proc and `monotonicNow` may differ by this much. */
const CLOCK_TOLERANCE_MS = 30;
const PID_FILES_MAX = 4;
const PID_FILE_BYTES_MAX = 32;

/** A period in which the resource may have started processes, on the clock of `monotonicNow`. */
export type StartPeriod = {
  readonly fromMs: number;
  readonly toMs: number;
  /** The mark of the operation that ran in this period, if there was one. */
  readonly mark?: string;
};

export type ProcessQuery = {
  readonly op: Pick<Operation, 'resource' | 'parameters'>;
  readonly periods: readonly StartPeriod[];
  readonly onFound: (processes: readonly ProcessId[]) => void;
};

export class ScriptProcessSearch {
  readonly #root: string;
  readonly #records: ResourceProcessRecords;
  /** The queries that have not been answered or canceled, by resource. */
  readonly #queries = new Map<string, ProcessQuery>();
  #isScheduled = false;
  #nextScanMs = 0;

  constructor(root: string) {
    this.#root = root;
    this.#records = new ResourceProcessRecords(root);
  }

  /** Calls `onFound` later, unless another query for the same resource replaces this one. */
  find(query: ProcessQuery): void {
    this.#queries.set(query.op.resource, query);
    this.#schedule();
  }

  /** Cancels the query of a stopped resource, and drops its record. */
  forget(resource: string): void {
    this.#queries.delete(resource);
    this.#records.set(resource, []);
    this.#records.save();
  }

  close(): void {
    this.#queries.clear();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#queries.size === 0) return;
    this.#isScheduled = true;
    setTimeout(() => void this.#scan(), Math.max(0, this.#nextScanMs - monotonicNow())).unref();
  }

  async #scan(): Promise<void> {
    const queries = [...this.#queries.values()];
    const startedAt = monotonicNow();
    const orphans = queries.length === 0 ? [] : await listOrphanProcesses();
    const pauseMs = Math.max(SCAN_PAUSE_MS_MIN, (monotonicNow() - startedAt) * SCAN_PAUSE_FACTOR);
    const inPidFiles: (readonly ProcessId[])[] = [];
    for (const { op } of queries) inPidFiles.push(await readPidFiles(op.parameters));
    const current = [...queries.entries()].filter(
      ([, query]) => this.#queries.get(query.op.resource) === query,
    );
    for (const [index, query] of current) this.#answer(query, inPidFiles[index] ?? [], orphans);
    if (current.length > 0) this.#records.save();
    this.#nextScanMs = monotonicNow() + pauseMs;
    this.#isScheduled = false;
    this.#schedule();
  }

  /** Lists the most certain processes first, because only the first `WATCHED_PROCESSES_MAX` are watched. */
  #answer(
    query: ProcessQuery,
    inPidFiles: readonly ProcessId[],
    orphans: readonly OrphanProcess[],
  ): void {
    const { resource } = query.op;
    const candidates = [
      ...inPidFiles,
      ...this.#records.get(resource),
      ...orphans.filter((orphan) => hasResourceVariables(orphan, query, this.#root)),
      ...orphans.filter((orphan) => isAnonymousInPeriod(orphan, query.periods)),
    ];
    const byPid = new Map(candidates.map((process) => [process.pid, process]));
    const found = [...byPid.values()].slice(0, WATCHED_PROCESSES_MAX);
    this.#queries.delete(resource);
    this.#records.set(resource, found);
    query.onFound(found);
  }
}

/** A service that Pacemaker started has no root. An init script gets no resource name, only the operation's mark. */
function hasResourceVariables(
  orphan: OrphanProcess,
  { op, periods }: ProcessQuery,
  root: string,
): boolean {
  if (orphan.resource === op.resource) return (orphan.root ?? root) === root;
  return orphan.mark !== undefined && periods.some(({ mark }) => mark === orphan.mark);
}

/**
 * Returns true if the orphan has no agent's variables and was started in one of the periods. Many services lose the
 * variables: `su -` and `sudo` clear the environment, and nginx overwrites it with its process title.
 */
function isAnonymousInPeriod(orphan: OrphanProcess, periods: readonly StartPeriod[]): boolean {
  if (orphan.mark !== undefined || orphan.resource !== undefined) return false;
  const startMs = processStartMs(orphan);
  return periods.some(
    ({ fromMs, toMs }) =>
      startMs >= fromMs - CLOCK_TOLERANCE_MS && startMs <= toMs + CLOCK_TOLERANCE_MS,
  );
}

/** Returns the running processes that are named in the files of parameters such as `pid` and `pidfile`. */
async function readPidFiles(parameters: Operation['parameters']): Promise<readonly ProcessId[]> {
  const paths = Object.entries(parameters)
    .filter(([name, value]) => /pid/i.test(name) && value.startsWith('/'))
    .slice(0, PID_FILES_MAX);
  const found: ProcessId[] = [];
  for (const [, path] of paths) {
    const pid = Number(/^\s*(\d+)(\s|$)/.exec(await readFileStart(path).catch(() => ''))?.[1]);
    const process = pid > 1 ? identifyProcess(pid) : undefined;
    if (process !== undefined) found.push(process);
  }
  return found;
}

/** Opens only a regular file, because opening a device or a named pipe can block or have side effects. */
async function readFileStart(path: string): Promise<string> {
  if (!(await stat(path)).isFile()) return '';
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(PID_FILE_BYTES_MAX));
    return buffer.toString('latin1', 0, bytesRead);
  } finally {
    await file.close();
  }
}
