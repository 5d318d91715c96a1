/** Restarts single containers as their policies specify, and fails only if the project as a whole needs recovery. */
import {
  failed,
  notRunning,
  type Outcome,
  success,
  unknownStateWarning,
  withWarnings,
} from '@holdfast/agent';
import { hasServiceCheck, isManaged } from './cluster.ts';
import { findContainersOnDisk, isActive, listContainers } from './containers.ts';
import { containerWarnings, describeMember } from './findings.ts';
import { localStateWarnings } from './local-state.ts';
import { type Operation, runEngine, within } from './operation.ts';
import { containerProcesses } from './processes.ts';
import {
  asRecorded,
  type ProjectRecord,
  readRecord,
  readRecovery,
  writeRecord,
  writeRecovery,
} from './record.ts';
import { startMembers } from './restart.ts';
import { dueMembers, startTime } from './schedule.ts';
import { startedOutside, type Survey, surveyProject, withServices } from './survey.ts';
import { DOWN_MS_MAX, findCulprits, isExtinct } from './verdict.ts';
import { checkMounted } from './volumes.ts';
import { beginSaving } from './saved-files.ts';

const POLL_MS = 2000;
const REPORT_MS = 5000;

export async function monitorProject(given: Operation): Promise<Outcome> {
  const stored = await readRecord(given);
  if (stored === undefined) return probeProject(given);
  if (stored.phase === 'starting' || stored.isStopping === true)
    return failed(
      `the ${stored.phase === 'starting' ? 'start' : 'stop'} of project ${stored.project} did not finish`,
    );
  const operation = asRecorded(given, stored);
  const record = await withServices(operation, stored);
  const surveyed = await surveyProject(operation, record);
  if (!surveyed.ok) return monitorProcesses(operation, record, surveyed.fault);
  const { members, hazard } = surveyed.value;
  const isComplete = members.every(
    (each) => (isActive(each.container) && !each.isCutOff) || each.condition === 'finished',
  );
  const fault =
    hazard ??
    (await disablePolicies(operation, surveyed.value)) ??
    (isComplete ? undefined : await checkMounted(operation));
  return fault === undefined ? superviseProject(operation, surveyed.value) : failed(fault);
}

async function superviseProject(operation: Operation, survey: Survey): Promise<Outcome> {
  const due = dueMembers(survey.members, operation.context.monotonicNow());
  if (due.length === 0) return reportProject(operation, survey, isRecurring(operation));
  if (!isRecurring(operation) || !(await isManaged(operation)))
    return reportProject(operation, survey, false);
  const limited = within(operation, operation.remainingMs() - REPORT_MS);
  const record = await startMembers(limited, survey.record, due);
  const surveyed = await surveyProject(operation, record);
  if (!surveyed.ok) return monitorProcesses(operation, record, surveyed.fault);
  const { hazard } = surveyed.value;
  return hazard === undefined ? reportProject(operation, surveyed.value, true) : failed(hazard);
}

async function reportProject(
  operation: Operation,
  survey: Survey,
  isInCharge: boolean,
): Promise<Outcome> {
  const { record, members, processes } = survey;
  if (isExtinct(members)) {
    const ended = members.find(({ condition }) => condition === 'ended');
    return failed(
      ended === undefined
        ? `all containers of project ${record.project} have exited`
        : describeMember(ended),
    );
  }
  const fault = isInCharge ? await judgeWithoutCheck(operation, survey) : undefined;
  if (fault !== undefined) return failed(fault);
  if (isInCharge) await wakeAfter(operation, nextDelayMs(operation, survey));
  for (const { container } of members.filter((each) => isActive(each.container))) {
    const [main] = processes.get(container.id) ?? [];
    if (main !== undefined) operation.context.watchProcess?.(main);
  }
  // A search must not delay the restart of a container.
  const maySearch = isRecurring(operation) && nextDelayMs(operation, survey) === Infinity;
  return withWarnings(success, [
    ...containerWarnings(members, record),
    ...(await localStateWarnings(operation, survey, maySearch)),
  ]);
}

/** Returns the reason why the project cannot run here. If it has a service check, the daemon decides that. */
async function judgeWithoutCheck(
  operation: Operation,
  { members }: Survey,
): Promise<string | undefined> {
  const now = operation.context.monotonicNow();
  const culprits = findCulprits(members, await readRecovery(operation), now);
  const [first] = culprits;
  if (first === undefined || (await hasServiceCheck(operation))) return undefined;
  await writeRecovery(operation, {
    at: now,
    suspects: culprits.map(({ container }) => container.service),
  });
  return describeMember(first);
}

/** A user may have run `docker update`. With a policy, the engine would start the container at boot. */
async function disablePolicies(
  operation: Operation,
  { members }: Survey,
): Promise<string | undefined> {
  for (const { id, name, restartPolicy } of members.map(({ container }) => container)) {
    if (restartPolicy === 'no' || (await runEngine(operation, 'update', '--restart=no', id)).ok)
      continue;
    return `container ${name} has the restart policy ${restartPolicy}, so the engine could start it outside the cluster`;
  }
  return undefined;
}

/** The engine stops its containers when it is restarted or upgraded, so it gets some time to return. */
async function monitorProcesses(
  operation: Operation,
  record: ProjectRecord,
  error: string,
): Promise<Outcome> {
  const { context, system } = operation;
  const processes = containerProcesses(system);
  const pids = record.containers.flatMap(({ id }) => processes.get(id)?.[0] ?? []);
  const now = context.monotonicNow();
  const silentSince = pids.length > 0 ? undefined : (record.silentSince ?? now);
  if (silentSince !== record.silentSince) await writeRecord(operation, { ...record, silentSince });
  if (now - (silentSince ?? now) >= DOWN_MS_MAX)
    return failed(`project ${record.project} has no process, and ${error}`);
  await wakeAfter(operation, POLL_MS);
  for (const pid of pids) context.watchProcess?.(pid);
  const message = `the containers cannot be restarted, and their health is unknown: ${error}`;
  return withWarnings(success, [
    { code: 'engine-unavailable', message },
    unknownStateWarning('the engine does not report the state of the containers'),
  ]);
}

/** Containers that the agent did not start may use other data. A failure makes the cluster stop them. */
async function probeProject(operation: Operation): Promise<Outcome> {
  const listed = await listContainers(operation);
  const containers = listed.ok ? listed.value : await findContainersOnDisk(operation);
  const processes = containerProcesses(operation.system);
  const foreign = containers.find(({ id, status }) => processes.has(id) || status === 'restarting');
  if (foreign !== undefined) return failed(startedOutside(foreign));
  // After a power loss, no stop has done this.
  if (operation.context.isProbe) await beginSaving(operation, containers);
  return notRunning();
}

/** Returns false for a probe, and for a monitor that expects the resource to be stopped. */
function isRecurring({ context }: Operation): boolean {
  return context.task === 'monitor' && !context.isProbe && context.meta['role'] !== 'Stopped';
}

/** No process exits when a dependency becomes healthy, or when a user starts a container. */
function nextDelayMs({ context }: Operation, { members }: Survey): number {
  const now = context.monotonicNow();
  const delays = members.map((each) => {
    const isJustStopped =
      each.condition === 'suspended' && now - (each.history.end?.at ?? 0) < POLL_MS;
    const otherwise = each.condition === 'waiting' || isJustStopped ? now + POLL_MS : Infinity;
    return (startTime(each, members) ?? otherwise) - now;
  });
  return Math.max(0, Math.min(...delays));
}

/** Has the monitor run before its interval is over, through a process that exits at that time. */
async function wakeAfter({ context }: Operation, delayMs: number): Promise<void> {
  if (context.watchProcess === undefined || !(delayMs < Number(context.meta['interval']))) return;
  const timer = await context.launch(['sleep', (delayMs / 1000).toFixed(3)]);
  if (timer.ok) context.watchProcess(timer.value);
}
