/** Stops the containers, and verifies in /proc that none of their processes remains. */
import { failed, type Outcome, readProcessTable, success } from '@holdfast/agent';
import { composeCommand, STOP_HOOK_SECONDS } from '@holdfast/compose';
import { type Container, findContainersOnDisk, idsOf, listContainers } from './containers.ts';
import { type Operation, pause, runCommand, runEngine, within } from './operation.ts';
import { containerProcesses } from './processes.ts';
import { asRecorded, type ProjectRecord, readRecord, statePath, writeRecord } from './record.ts';
import { beginSaving } from './saved-files.ts';

const POLL_MS = 200;
const ENGINE_MS = 5000;

export async function stopProject(given: Operation): Promise<Outcome> {
  const record = await readRecord(given);
  const operation = asRecorded(given, record);
  const { context, settings, remainingMs } = operation;
  if (settings.project === '') return success;
  await forbidRestarts(operation, record);
  const listed = await listContainers(within(operation, remainingMs() / 4));
  const found = listed.ok ? listed.value : await findContainersOnDisk(operation);
  const known = listed.ok ? found : [];
  const unlisted = (record?.containers ?? []).filter(({ id }) => !idsOf(found).includes(id));
  const containers = [...found, ...unlisted];
  if (listed.ok) await releaseFromEngine(within(operation, remainingMs() / 4), found);
  else if (containers.length > 0)
    context.log('warning', `signaling the containers directly: ${listed.fault}`);
  const reserveMs = Math.min(2 * ENGINE_MS, remainingMs() / 4);
  await stopInOrder(within(operation, remainingMs() - reserveMs), containers, known, record);
  const survivors = await killProcesses(operation, containers);
  if (survivors.length > 0)
    return failed(
      `processes of project ${settings.project} survived SIGKILL: ${survivors.join(', ')}`,
    );
  if (!listed.ok && hasUnfinishedStart(record) && isEngineAlive(operation))
    return failed(
      `${settings.engine} hangs with an unfinished start, so it could still start containers`,
    );
  await context.files.remove(statePath(operation, 'record'));
  await context.files.remove(statePath(operation, 'override'));
  await beginSaving(operation, known);
  return success;
}

/** A full filesystem must not fail the stop. */
async function forbidRestarts(
  operation: Operation,
  record: ProjectRecord | undefined,
): Promise<void> {
  if (record !== undefined)
    await writeRecord(operation, { ...record, isStopping: true }).catch(() => undefined);
}

function hasUnfinishedStart(record: ProjectRecord | undefined): boolean {
  return record?.phase === 'starting' || record?.hasOpenRequest === true;
}

async function releaseFromEngine(
  operation: Operation,
  containers: readonly Container[],
): Promise<void> {
  for (const { id, restartPolicy, status } of containers) {
    if (status === 'paused') await tryEngine(operation, 'unpause', id);
    if (restartPolicy !== 'no') await tryEngine(operation, 'update', '--restart=no', id);
  }
}

/** If time is short, all grace periods shrink in proportion, so that a database, which stops last, still gets one. */
async function stopInOrder(
  operation: Operation,
  containers: readonly Container[],
  listed: readonly Container[],
  record: ProjectRecord | undefined,
): Promise<void> {
  // The daemon sets this after a failed service check.
  const limitMs = Number(operation.context.meta['stop_grace']) || Infinity;
  const graceOf = (container: Container): number =>
    operation.graceMs ?? Math.min(container.graceMs, limitMs);
  const hasHooks = (container: Container): boolean =>
    listed.includes(container) &&
    processesOf(operation, [container]).length > 0 &&
    record?.services?.find(({ name }) => name === container.service)?.hasStopHooks === true;
  const hooked = containers.filter(hasHooks);
  const hooksMs = (container: Container): number =>
    hooked.includes(container)
      ? graceOf(container) + Math.min(1000 * STOP_HOOK_SECONDS, limitMs)
      : 0;
  const totalMs = (container: Container): number => hooksMs(container) + graceOf(container);
  const hookRuns = new Map<string, Promise<void>>();
  const stages = stopStages(containers);
  for (const [index, stage] of stages.entries()) {
    const neededMs = stages
      .slice(index)
      .reduce((sum, each) => sum + Math.max(...each.map(totalMs)) + ENGINE_MS, 0);
    const share = Math.max(0, Math.min(1, operation.remainingMs() / neededMs));
    const stops = stage.map(async (container) => {
      const graceMs = share * graceOf(container);
      const { service } = container;
      if (hooked.includes(container) && !hookRuns.has(service))
        hookRuns.set(
          service,
          stopWithHooks(within(operation, share * hooksMs(container)), service, graceMs),
        );
      await hookRuns.get(service);
      const limited = within(operation, graceMs + share * ENGINE_MS);
      // A container that is not listed as running may have a start in progress.
      if (listed.includes(container))
        await tryEngine(limited, 'stop', '-t', `${Math.ceil(graceMs / 1000)}`, container.id);
      await signalContainer(within(limited, graceMs), container);
    });
    await Promise.all(stops);
  }
}

/** Only Compose runs `pre_stop`. It leaves the container running if a hook fails, so the usual stop must follow. */
async function stopWithHooks(
  operation: Operation,
  service: string,
  graceMs: number,
): Promise<void> {
  const command = composeCommand(
    operation.settings,
    'stop',
    `--timeout=${Math.ceil(graceMs / 1000)}`,
    service,
  );
  const output = await runCommand(operation, command);
  // Compose's error may quote the project's variables.
  if (!output.ok)
    operation.context.log(
      'warning',
      `the pre_stop hooks of ${service} failed or timed out; the service is stopped without them`,
    );
}

/** Returns the containers in groups, each of which depends only on later groups. */
export function stopStages(containers: readonly Container[]): readonly (readonly Container[])[] {
  if (containers.length === 0) return [];
  const needed = containers.filter(({ service }) =>
    containers.some(({ dependencies }) => dependencies.includes(service)),
  );
  if (needed.length === containers.length) return [containers];
  return [containers.filter((each) => !needed.includes(each)), ...stopStages(needed)];
}

async function signalContainer(operation: Operation, container: Container): Promise<void> {
  const [main] = processesOf(operation, [container]);
  if (main === undefined) return;
  // Node.js cannot send real-time signals, which an image may specify.
  await runCommand(operation, ['sh', '-c', 'kill -s "$0" "$1"', container.stopSignal, `${main}`]);
  while (processesOf(operation, [container]).length > 0)
    if (!(await pause(operation, POLL_MS))) return;
}

/** Returns the processes that remain at the deadline. */
async function killProcesses(
  operation: Operation,
  containers: readonly Container[],
): Promise<readonly number[]> {
  do {
    const pids = processesOf(operation, containers);
    if (pids.length === 0) return [];
    for (const pid of pids) await operation.context.processes.signal(pid, 'SIGKILL');
  } while (await pause(operation, POLL_MS));
  return processesOf(operation, containers);
}

function processesOf({ system }: Operation, containers: readonly Container[]): readonly number[] {
  const processes = containerProcesses(system);
  return containers.flatMap(({ id }) => processes.get(id) ?? []);
}

function isEngineAlive({ system, settings }: Operation): boolean {
  const server = settings.engine === 'docker' ? 'dockerd' : 'podman';
  return [...readProcessTable(system).values()].some(({ name }) => name === server);
}

async function tryEngine(operation: Operation, ...words: readonly string[]): Promise<void> {
  const output = await runEngine(operation, ...words);
  if (!output.ok) operation.context.log('warning', output.fault);
}
