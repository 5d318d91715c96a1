/** Which processes a demonstration started, on disk, so that a later one can end what a crash left. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import {
  killLabProcesses,
  findLabProcesses,
  type LabProcess,
  readLabProcess,
  signalLabProcess,
} from '@holdfast/lab';
import { waitForDemoCondition } from './until.ts';

const END_LIMIT_MS = 15_000;

type Known = Pick<LabProcess, 'pid' | 'startedAtTicks'>;

export type DemoRunRecord = {
  /** Marks every process of the run; drawn anew for each. */
  readonly mark: string;
  readonly demo: Known;
  /** The lab, which owns the nodes, and the relay, as far as they were started. */
  readonly lab: Known | null;
  readonly relay: Known | null;
};

export function writeDemoRunRecord(path: string, record: DemoRunRecord): void {
  writeFileSync(`${path}.new`, `${JSON.stringify(record)}\n`);
  renameSync(`${path}.new`, path);
}

/** Whether that very process still runs: its pid alone may belong to another one by now. */
export function isProcessAlive(known: Known | null): boolean {
  if (known === null) return false;
  return readLabProcess(known.pid)?.startedAtTicks === known.startedAtTicks;
}

export function identifyDemoProcess(pid: number | undefined): Known | null {
  const found = pid === undefined ? undefined : readLabProcess(pid);
  return found === undefined ? null : { pid: found.pid, startedAtTicks: found.startedAtTicks };
}

type Found =
  | { readonly kind: 'nothing' }
  /** A demonstration is going on: it is not ours to end. */
  | { readonly kind: 'busy'; readonly pid: number }
  | { readonly kind: 'left-over'; readonly record: DemoRunRecord };

export function findDemoRun(path: string): Found {
  if (!existsSync(path)) return { kind: 'nothing' };
  const record = readRecord(path);
  if (record === undefined) return { kind: 'nothing' };
  if (isProcessAlive(record.demo) && record.demo.pid !== process.pid) {
    return { kind: 'busy', pid: record.demo.pid };
  }
  return { kind: 'left-over', record };
}

/**
 * Ends everything of a run: the lab switches everything off itself, the relay just ends. What is
 * there afterwards is killed; answers how many that were: none, if all is well.
 */
export async function endDemoRun(path: string, record: DemoRunRecord): Promise<number> {
  const { lab, relay, mark } = record;
  for (const each of [lab, relay]) {
    if (each !== null && isProcessAlive(each)) signalLabProcess(each.pid, 'SIGTERM');
  }
  await waitForDemoCondition(
    'the lab and the relay have exited',
    END_LIMIT_MS,
    () => !isProcessAlive(lab) && !isProcessAlive(relay),
  ).catch(() => undefined);
  const left = findLabProcesses(mark).length;
  await killLabProcesses(mark);
  rmSync(path, { force: true });
  return left;
}

function readRecord(path: string): DemoRunRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(path, 'utf8')) as Partial<DemoRunRecord>;
    const { mark, demo, lab = null, relay = null } = record;
    // Without a whole mark, killing by it would reach strangers.
    if (typeof mark !== 'string' || !/^[0-9a-f]{16}$/.test(mark) || demo === undefined) {
      return undefined;
    }
    return { mark, demo, lab, relay };
  } catch {
    return undefined;
  }
}
