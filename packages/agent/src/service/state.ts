/** Determines whether a service is running, has failed and left processes behind, or is stopped. */
import type { ProcessInfo } from '../agent-context.ts';
import { failed, notRunning, type Outcome, success } from '../outcome.ts';
import { formatProcessId, type ProcessId } from '../process-table.ts';
import { resumeServiceOutput } from './launch.ts';
import {
  describeServiceMembers,
  findServiceMembers,
  isProcessAlive,
  type ServiceMembers,
} from './members.ts';
import type { ServiceLookup, ServiceLookupContext } from './process.ts';
import {
  describeServiceEnd,
  readServiceRecord,
  type ServiceRecord,
  writeKnownProcesses,
} from './record.ts';

export type ServiceState =
  | { readonly kind: 'running'; readonly main: ProcessId }
  | { readonly kind: 'failed'; readonly oldest: ProcessId; readonly reason: string }
  | { readonly kind: 'stopped'; readonly reason: string };

/** How long to wait for the keeper to record an exit. */
const KEEPER_POLL_MS = 10;
const KEEPER_POLLS_MAX = 300;

/**
 * Returns the result for a monitor: success if the main process is running, "not running" if no process is left, and
 * "failed" otherwise. The reason includes the exit code or signal and the last lines of output.
 */
export async function monitorServiceProcess(
  context: ServiceLookupContext,
  service: ServiceLookup,
): Promise<Outcome> {
  const state = await readAndWatchService(context, service);
  if (state.kind === 'running') return success;
  return state.kind === 'failed' ? failed(state.reason) : notRunning(state.reason);
}

/**
 * Returns the main process, or undefined if no process is left. If the main process has exited but others remain,
 * returns the oldest of them, except during a monitor, when it throws so that the monitor fails.
 */
export async function findServiceProcess(
  context: ServiceLookupContext,
  service: ServiceLookup,
): Promise<ProcessInfo | undefined> {
  const state = await readAndWatchService(context, service);
  if (state.kind === 'stopped') return undefined;
  if (state.kind === 'failed' && context.task === 'monitor') throw new Error(state.reason);
  const { pid, startTime } = state.kind === 'running' ? state.main : state.oldest;
  return { pid, startTime, isZombie: false };
}

/** Reads the state, and has the daemon run the monitor as soon as the main process exits. */
async function readAndWatchService(
  context: ServiceLookupContext,
  service: ServiceLookup,
): Promise<ServiceState> {
  const state = await readServiceState(context, service);
  if (state.kind === 'running') context.watchProcess?.(state.main.pid);
  return state;
}

export async function readServiceState(
  context: ServiceLookupContext,
  service: ServiceLookup,
): Promise<ServiceState> {
  const { record, keptMain } = await readSettledRecord(context, service);
  if (keptMain !== undefined) {
    await followSuccessor(context, service, record, keptMain);
    return { kind: 'running', main: keptMain };
  }
  const found = await findServiceMembers(context, service, record);
  const [oldest] = found.members;
  const program = service.command?.[0] ?? 'the service';
  const end = describeServiceEnd(record);
  const reason = end === undefined ? '' : `${program} exited with ${end}`;
  if (oldest === undefined) return { kind: 'stopped', reason };
  await compensateForKeeper(context, service, record, found);
  const main = mainProcess(record, found);
  if (main !== undefined) return { kind: 'running', main };
  const left = `${describeServiceMembers(found.members)} still running`;
  return {
    kind: 'failed',
    oldest,
    reason: `${reason || `the main process of ${program} has exited`}; ${left}`,
  };
}

/**
 * Reads the record once the keeper has brought it up to date. `keptMain` is set if both the keeper and the main
 * process are running. In that common case, /proc does not need to be scanned.
 */
async function readSettledRecord(
  context: ServiceLookupContext,
  service: ServiceLookup,
): Promise<{ readonly record: ServiceRecord; readonly keptMain?: ProcessId }> {
  for (let poll = 0; ; poll += 1) {
    const record = await readServiceRecord(context, service);
    const { keeper, main, status } = record;
    if (keeper === undefined || status !== undefined || poll >= KEEPER_POLLS_MAX) return { record };
    // The keeper may have written its last state since the file was read.
    if (!(await isProcessAlive(context, keeper)))
      return { record: await readServiceRecord(context, service) };
    if (main !== undefined && (await isProcessAlive(context, main)))
      return { record, keptMain: main };
    await context.sleep?.(KEEPER_POLL_MS);
  }
}

function mainProcess(
  record: ServiceRecord,
  { members, matched, isTracked }: ServiceMembers,
): ProcessId | undefined {
  const living = (id: ProcessId | undefined): ProcessId | undefined =>
    members.find(({ pid, startTime }) => pid === id?.pid && startTime === id.startTime);
  const recorded = [record.main, record.written, record.known[0]].filter((id) => id !== undefined);
  // A process with a matching command line does not replace a main process that has exited, because workers can have
  // the same command line.
  return recorded.length === 0 || !isTracked
    ? matched
    : recorded.map(living).find((id) => id !== undefined);
}

/** Keeps the PID file current after the program has daemonized. */
async function followSuccessor(
  { files }: ServiceLookupContext,
  { pidFile }: ServiceLookup,
  { written }: ServiceRecord,
  main: ProcessId,
): Promise<void> {
  if (written === undefined || written.pid === main.pid) return;
  await files.write(pidFile, formatProcessId(main)).catch(() => undefined);
}

/**
 * Records the service's processes and resumes logging if the keeper has died. Without a keeper, orphaned children can
 * be found only if they were recorded earlier.
 */
async function compensateForKeeper(
  context: ServiceLookupContext,
  service: ServiceLookup,
  record: ServiceRecord,
  found: ServiceMembers,
): Promise<void> {
  if (context.system === undefined) return;
  const { members, keepers } = found;
  if (keepers.length === 0 && record.pipe !== undefined)
    await resumeServiceOutput(context, service, record.pipe, members);
  // The first entry is the main process, even after that process has exited.
  const first = mainProcess(record, found) ?? record.known[0] ?? record.main ?? record.written;
  if (first === undefined) return;
  const known = [first, ...members.filter(({ pid }) => pid !== first.pid)];
  if (known.map(formatProcessId).join('') !== record.known.map(formatProcessId).join(''))
    await writeKnownProcesses(context, service, known);
}
