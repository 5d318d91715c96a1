/** Stops all of a service's processes. The stop succeeds only if none remain. */
import { operationBudgetMs } from '../operation-budget.ts';
import { failed, type Outcome, success } from '../outcome.ts';
import type { ProcessId } from '../process-table.ts';
import {
  describeServiceMembers,
  findServiceMembers,
  isProcessAlive,
  namesLivingProcess,
  type ServiceMembers,
} from './members.ts';
import {
  SERVICE_CGROUP_PREFIX,
  type ServiceContext,
  serviceMark,
  type ServiceProcess,
  serviceStateFile,
} from './process.ts';
import { hasPrivatePidFile, readServiceRecord, type ServiceRecord } from './record.ts';

type Find = () => Promise<ServiceMembers>;

const POLL_FIRST_MS = 5;
const POLL_MAX_MS = 200;

/** A process that survives SIGKILL this long is blocked in the kernel. */
const KILL_WAIT_MS = 5000;
/** How long to wait for a keeper, which exits on its own once it has no children left. */
const KEEPER_WAIT_MS = 500;
const FREEZE_ROUNDS_MAX = 50;

/** Stops all processes of the service. Also succeeds if the service was not running. */
export async function stopServiceProcess(
  context: ServiceContext,
  service: ServiceProcess,
): Promise<Outcome> {
  const budgetMs = operationBudgetMs(context);
  const from = context.monotonicNow();
  const record = await readServiceRecord(context, service);
  const find = memberFinder(context, service, record);
  const graceMs = Math.min(service.stopTimeoutMs, budgetMs);
  let found = await terminate(context, find, service.stopSignal ?? 'SIGTERM', from + graceMs);
  if (found.members.length > 0) {
    const names = describeServiceMembers(found.members);
    context.log('warning', `${names} did not exit within ${graceMs} ms; sending SIGKILL`);
  }
  // Reserve half of the margin for SIGKILL to take effect, and the other half for reporting the result.
  const lastMoment = from + (budgetMs + Number(context.meta?.['timeout'] ?? Infinity)) / 2;
  const until = Number.isFinite(lastMoment) ? lastMoment : context.monotonicNow() + KILL_WAIT_MS;
  while (found.members.length + found.keepers.length > 0) {
    await kill(context, find, found, until);
    found = await find();
    if (found.members.length > 0 && context.monotonicNow() >= until)
      return failed(`${describeServiceMembers(found.members)} still running after SIGKILL`);
    if (context.monotonicNow() >= until) break;
  }
  await removeRecords(context, service, record);
  return success;
}

/**
 * Returns a function that finds the service's processes. It remembers those already found, because a child can no
 * longer be traced to the service after its parent exits.
 */
function memberFinder(
  context: ServiceContext,
  service: ServiceProcess,
  record: ServiceRecord,
): Find {
  let { known } = record;
  return async () => {
    const found = await findServiceMembers(context, service, { ...record, known });
    known = found.members;
    return found;
  };
}

/**
 * Signals all processes, because a start script does not forward signals. Any new processes that are spawned during
 * shutdown are signaled only after the original ones have exited. Returns the remaining processes.
 */
async function terminate(
  context: ServiceContext,
  find: Find,
  signal: string,
  until: number,
): Promise<ServiceMembers> {
  let found = await find();
  while (found.members.length > 0) {
    await signalAll(context, found.members, signal);
    // A stopped process cannot handle the signal until it receives SIGCONT.
    if (context.system !== undefined) await signalAll(context, found.members, 'SIGCONT');
    await waitForExit(context, found.members, until);
    found = await find();
    if (context.monotonicNow() >= until) break;
  }
  return found;
}

/** Kills the processes, suspending them with SIGSTOP first so that none can fork in the meantime. */
async function kill(
  context: ServiceContext,
  find: Find,
  found: ServiceMembers,
  until: number,
): Promise<void> {
  if (found.members.length === 0) {
    await waitForExit(context, found.keepers, context.monotonicNow() + KEEPER_WAIT_MS);
    const { members, keepers } = await find();
    if (members.length > 0) return;
    await signalAll(context, keepers, 'SIGKILL');
    await waitForExit(context, keepers, until);
    return;
  }
  const victims = new Map<number, ProcessId>();
  let fresh = found.members;
  for (let round = 0; round < FREEZE_ROUNDS_MAX && fresh.length > 0; round += 1) {
    for (const member of fresh) victims.set(member.pid, member);
    if (context.system === undefined) break;
    await signalAll(context, fresh, 'SIGSTOP');
    fresh = (await find()).members.filter(({ pid }) => !victims.has(pid));
  }
  await signalAll(context, [...victims.values()], 'SIGKILL');
  await waitForExit(context, [...victims.values()], until);
}

async function signalAll(
  context: ServiceContext,
  processes: readonly ProcessId[],
  signal: string,
): Promise<void> {
  for (const each of processes) {
    if (!(await isProcessAlive(context, each))) continue;
    // If this user is not permitted to signal a process, that process keeps running and is reported when the stop
    // fails.
    await context.processes.signal(each.pid, signal).catch(() => false);
  }
}

async function waitForExit(
  context: ServiceContext,
  processes: readonly ProcessId[],
  until: number,
): Promise<void> {
  let pauseMs = POLL_FIRST_MS;
  for (const each of processes) {
    while (await isProcessAlive(context, each)) {
      const leftMs = until - context.monotonicNow();
      if (leftMs <= 0) return;
      await context.sleep(Math.min(pauseMs, leftMs));
      pauseMs = Math.min(POLL_MAX_MS, pauseMs * 1.5);
    }
  }
}

/**
 * Removes the service's state files. The service is already stopped, so a failure is only logged and does not get the
 * node fenced.
 */
async function removeRecords(
  context: ServiceContext,
  service: ServiceProcess,
  record: ServiceRecord,
): Promise<void> {
  const { system, files } = context;
  const remove = (path: string): Promise<void> =>
    files.remove(path).catch(() => {
      context.log('warning', `cannot remove ${path}`);
    });
  // A mistyped path may name an unrelated file, or the PID file of another program.
  const isStale =
    record.barePid !== undefined &&
    !record.isPidFileForeign &&
    !(await namesLivingProcess(context, record));
  const isPrivate = hasPrivatePidFile(context, service);
  if (record.written !== undefined || isStale || isPrivate) await remove(service.pidFile);
  if (system === undefined) return;
  await remove(serviceStateFile(context, service, 'keeper'));
  await remove(serviceStateFile(context, service, 'members'));
  const { cgroup = '' } = record;
  const isOurs = cgroup.endsWith(`/${SERVICE_CGROUP_PREFIX}${serviceMark(context, service)}`);
  if (isOurs && system.list(cgroup).length > 0)
    await context.run(['find', cgroup, '-depth', '-type', 'd', '-delete']);
}
