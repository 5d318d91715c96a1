/** Replaces the containers of a project. An old container could hold the directory beneath the mount point. */
import { fail, failed, OCF, ok, type Outcome, type Result } from '@holdfast/agent';
import { composeOverride, type ComposeProject, relocatedStorage } from '@holdfast/compose';
import { type Container, idsOf, listContainers } from './containers.ts';
import { launchContainers } from './launch.ts';
import { monitorProject } from './monitor.ts';
import { type Operation, runEngine, within } from './operation.ts';
import { readStartableProject } from './preflight.ts';
import { type ProjectRecord, readRecord, statePath, writeRecord } from './record.ts';
import { composeUp } from './restart.ts';
import { finishSaving } from './saved-files.ts';
import { stopProject, stopStages } from './stop.ts';
import { checkVolumeDevices, prepareDirectories } from './volumes.ts';

export async function startProject(operation: Operation): Promise<Outcome> {
  const { settings } = operation;
  const current = (await readRecord(operation)) && (await monitorProject(operation));
  if (current?.code === OCF.ok) return current;
  const project = await readStartableProject(operation);
  if (!project.ok) return failed(project.fault, OCF.notInstalled);
  const storage = relocatedStorage(project.value, settings);
  const obstacle =
    (await prepareDirectories(operation, storage)) ?? (await removeContainers(operation));
  if (obstacle !== undefined) return failed(obstacle);
  const created = await createContainers(operation, project.value);
  if (!created.ok) return failed(created.fault);
  const record: ProjectRecord = {
    engine: settings.engine,
    project: settings.project,
    phase: 'starting',
    containers: created.value,
    jobs: project.value.services.filter(({ isJob }) => isJob).map(({ name }) => name),
    services: project.value.services,
    storage,
    histories: {},
  };
  await writeRecord(operation, record);
  const launched = await launchContainers(operation, record);
  if (!launched.ok) return failed(launched.fault);
  await writeRecord(operation, { ...launched.value, phase: 'started' });
  return monitorProject(operation);
}

async function removeContainers(operation: Operation): Promise<string | undefined> {
  const stopped = await stopProject(within(operation, operation.remainingMs() / 2));
  if (stopped.code !== OCF.ok) return stopped.reason;
  const old = await listContainers(operation);
  if (!old.ok) return old.fault;
  await finishSaving(operation, old.value);
  // Podman refuses to remove a container whose namespaces another one shares.
  for (const stage of stopStages(old.value)) {
    const removed = await runEngine(operation, 'rm', '--force', ...idsOf(stage));
    if (!removed.ok) return removed.fault;
  }
  return undefined;
}

async function createContainers(
  operation: Operation,
  project: ComposeProject,
): Promise<Result<readonly Container[], string>> {
  const { context, settings } = operation;
  await context.files.write(statePath(operation, 'override'), composeOverride(project, settings));
  const fault =
    (await composeUp(operation, '--no-start', '--force-recreate')) ??
    (await checkVolumeDevices(operation, relocatedStorage(project, settings)));
  if (fault !== undefined) return fail(fault);
  const listed = await listContainers(operation);
  if (!listed.ok) return listed;
  const containers = listed.value.filter(({ isOneOff }) => !isOneOff);
  for (const { name, replicas } of project.services) {
    const count = containers.filter(({ service }) => service === name).length;
    if (count < replicas)
      return fail(`Compose created ${count} of ${replicas} containers for service ${name}`);
  }
  return ok(containers);
}
