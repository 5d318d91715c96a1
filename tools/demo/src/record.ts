/** Records on disk which processes a demonstration started, so that a later run can clean up after a crash. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import {
  killLabProcesses,
  findLabProcesses,
  type LabProcess,
  readLabProcess,
  signalLabProcess,
} from '@holdfast/lab';
import { waitForCondition } from '@holdfast/playground';
import { replaceFileSync } from '@holdfast/base/replace-file';

const END_LIMIT_MS = 60_000;

type Known = Pick<LabProcess, 'pid' | 'startedAtTicks'>;

export type RunRecord = {
  /** A random tag, generated for each run, that marks all its processes. */
  readonly mark: string;
  readonly demo: Known;
  /** The lab, which owns the nodes, and the relay. Each is null until it has been started. */
  readonly lab: Known | null;
  readonly relay: Known | null;
};

export function writeRunRecord(path: string, record: RunRecord): void {
  replaceFileSync(path, `${JSON.stringify(record)}\n`, { mode: 0o644, isVolatile: true });
}

/** Returns true if this exact process is still running. The PID alone may have been reused. */
export function isProcessAlive(known: Known | null): boolean {
  if (known === null) return false;
  return readLabProcess(known.pid)?.startedAtTicks === known.startedAtTicks;
}

/** Returns true if the process has been stopped by a signal. */
export function isProcessStopped(pid: number): boolean {
  try {
    return /^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, 'latin1'));
  } catch {
    return false;
  }
}

export function identifyProcess(pid: number | undefined): Known | null {
  const found = pid === undefined ? undefined : readLabProcess(pid);
  return found === undefined ? null : { pid: found.pid, startedAtTicks: found.startedAtTicks };
}

type Found =
  | { readonly kind: 'nothing' }
  /** Another demonstration is in progress and must not be terminated. */
  | { readonly kind: 'busy'; readonly pid: number }
  | { readonly kind: 'left-over'; readonly record: RunRecord };

export function findRun(path: string): Found {
  if (!existsSync(path)) return { kind: 'nothing' };
  const record = readRecord(path);
  if (record === undefined) return { kind: 'nothing' };
  if (isProcessAlive(record.demo) && record.demo.pid !== process.pid) {
    return { kind: 'busy', pid: record.demo.pid };
  }
  return { kind: 'left-over', record };
}

/**
 * Terminates all processes of a run. The lab powers off the nodes itself, and the relay simply exits. Kills any
 * remaining processes and returns their count, which should be zero.
 */
export async function endRun(path: string, record: RunRecord): Promise<number> {
  const { lab, relay, mark } = record;
  for (const each of [lab, relay]) {
    if (each !== null && isProcessAlive(each)) signalLabProcess(each.pid, 'SIGTERM');
  }
  await waitForCondition(
    'the lab and the relay have exited',
    END_LIMIT_MS,
    () => !isProcessAlive(lab) && !isProcessAlive(relay),
  ).catch(() => undefined);
  const left = findLabProcesses(mark).length;
  await killLabProcesses(mark);
  rmSync(path, { force: true });
  return left;
}

function readRecord(path: string): RunRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(path, 'utf8')) as Partial<RunRecord>;
    const { mark, demo, lab = null, relay = null } = record;
    // Selecting processes by an incomplete tag could kill unrelated processes.
    if (typeof mark !== 'string' || !/^[0-9a-f]{16}$/.test(mark) || demo === undefined) {
      return undefined;
    }
    return { mark, demo, lab, relay };
  } catch {
    return undefined;
  }
}
