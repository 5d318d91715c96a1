/** Observes the recorded containers, and keeps their histories in the record. */
import { ok, type Result } from '@holdfast/agent';
import { relocatedStorage } from '@holdfast/compose';
import { type Container, idsOf, isActive, listContainers } from './containers.ts';
import {
  assumedHistory,
  type History,
  type Member,
  NEW_HISTORY,
  type Observation,
  observe,
  runMs,
  WARM_UP_MS,
} from './history.ts';
import { isStoppedByHand } from './manual-stop.ts';
import { type Operation, pause, within } from './operation.ts';
import { inspectProject } from './preflight.ts';
import { containerProcesses, hasOtherNetwork, isListening } from './processes.ts';
import { type ProjectRecord, writeRecord } from './record.ts';
import { checkContainerMounts } from './volumes.ts';

export type Survey = {
  readonly record: ProjectRecord;
  readonly members: readonly Member[];
  readonly processes: ReadonlyMap<string, readonly number[]>;
  /** Describes a container that may be writing to other storage than the replicated volume. */
  readonly hazard: string | undefined;
};

const INSPECTION_MS = 10_000;
const EXIT_POLL_MS = 200;
const EXIT_POLLS_MAX = 15;

export async function surveyProject(
  operation: Operation,
  before: ProjectRecord,
): Promise<Result<Survey, string>> {
  const listed = await listWithProcesses(operation, before);
  if (!listed.ok) return listed;
  const { containers, processes } = listed.value;
  const now = operation.context.monotonicNow();
  const members: Member[] = [];
  for (const recorded of before.containers) {
    const container = containers.find(({ id }) => id === recorded.id) ?? {
      ...recorded,
      status: 'removed',
    };
    const history =
      before.histories === undefined
        ? assumedHistory(recorded, now)
        : (before.histories[recorded.id] ?? NEW_HISTORY);
    const seen = await examine(operation, container, history, processes);
    members.push(
      observe(history, { ...seen, container, service: serviceOf(before, container) }, now),
    );
  }
  const record: ProjectRecord = {
    ...before,
    histories: Object.fromEntries(members.map(({ container, history }) => [container.id, history])),
    hasOpenRequest: false,
    silentSince: undefined,
  };
  if (JSON.stringify(record) !== JSON.stringify(before)) await writeRecord(operation, record);
  const begun = members
    .filter(({ container, history }) => isActive(container) && runMs(history, now) < WARM_UP_MS)
    .map(({ container }) => container);
  const hazard =
    findIntruder(record, containers) ??
    checkContainerMounts(operation, record.storage ?? [], begun);
  return ok({ record, members, processes, hazard });
}

/** Completes the record of a project that Holdfast 0.5.0 started. */
export async function withServices(
  operation: Operation,
  record: ProjectRecord,
): Promise<ProjectRecord> {
  if (record.services !== undefined) return record;
  const project = await inspectProject(within(operation, INSPECTION_MS));
  if (!project.ok) return record;
  const storage = relocatedStorage(project.value, operation.settings);
  const completed = { ...record, services: project.value.services, storage };
  await writeRecord(operation, completed);
  return completed;
}

export function startedOutside({ name }: Container): string {
  return `container ${name} was started outside the cluster`;
}

/** The monitor runs as soon as a process exits, which is before the engine has noticed it. */
async function listWithProcesses(
  operation: Operation,
  record: ProjectRecord,
): Promise<Result<{ containers: readonly Container[]; processes: Survey['processes'] }, string>> {
  for (let polls = 1; ; polls += 1) {
    const listed = await listContainers(operation);
    if (!listed.ok) return listed;
    const processes = containerProcesses(operation.system);
    const isSettled = listed.value
      .filter(({ id }) => idsOf(record.containers).includes(id))
      .every((each) => !isActive(each) || processes.has(each.id));
    if (isSettled || polls === EXIT_POLLS_MAX || !(await pause(operation, EXIT_POLL_MS)))
      return ok({ containers: listed.value, processes });
  }
}

async function examine(
  operation: Operation,
  container: Container,
  history: History,
  processes: Survey['processes'],
): Promise<Omit<Observation, 'container' | 'service'>> {
  const { system, context } = operation;
  const pids = isActive(container) ? (processes.get(container.id) ?? []) : [];
  const isSameRun = container.startedAt === history.startedAt;
  const isKnown =
    isSameRun &&
    (history.isListening === true || runMs(history, context.monotonicNow()) > 2 * WARM_UP_MS);
  const hasEndedBefore = isSameRun && history.end !== undefined;
  const [owner] = processes.get(container.networkOwner ?? '') ?? [];
  return {
    isStoppedByHand: !hasEndedBefore && (await isStoppedByHand(operation, container)),
    hasProcess: pids.length > 0,
    isListening: !isKnown && isListening(system, pids),
    isCutOff: hasOtherNetwork(system, pids[0], owner),
  };
}

/** If the policy is unknown, everything except a job is kept running. */
function serviceOf(
  { services, jobs }: ProjectRecord,
  { service }: Container,
): Observation['service'] {
  const isJob = jobs.includes(service);
  return (
    services?.find(({ name }) => name === service) ?? {
      isJob,
      restart: { when: isJob ? 'no' : 'always', attemptsMax: 0 },
      dependencies: [],
      hasPorts: false,
    }
  );
}

function findIntruder(record: ProjectRecord, containers: readonly Container[]): string | undefined {
  const added = containers
    .filter((each) => isActive(each) && !each.isOneOff)
    .filter(({ service }) => record.containers.some((each) => each.service === service))
    .find(({ id }) => !idsOf(record.containers).includes(id));
  return added && startedOutside(added);
}
