/**
 * Starts single containers, for both the start and the monitor.
 *
 * An engine that hangs may carry out a request long after its client was killed. The request is therefore recorded
 * first, and a stop that finds it open does not succeed without the engine. Otherwise, the container could start after
 * the project has moved.
 */
import { composeCommand } from '@holdfast/compose';
import { type Container, isActive } from './containers.ts';
import { type Member, withRequest } from './history.ts';
import { type Operation, runCommand, runEngine } from './operation.ts';
import { type ProjectRecord, statePath, writeRecord } from './record.ts';

const PARALLEL_MAX = 4;
const GRACE_MS_MAX = 10_000;

/** Returns the record with the attempts. */
export async function startMembers(
  operation: Operation,
  before: ProjectRecord,
  due: readonly Member[],
): Promise<ProjectRecord> {
  const { context } = operation;
  await writeRecord(operation, { ...before, hasOpenRequest: true });
  const histories = { ...before.histories };
  const launches = new Map<string, Promise<string | undefined>>();
  const start = async ({ container, history }: Member): Promise<void> => {
    const { id, name, service, status } = container;
    if (history.runSince !== undefined) context.log('info', `restarting container ${name}`);
    // Only Compose runs the hooks of a first start, and copies secrets into the container.
    if (status === 'created' && !launches.has(service))
      launches.set(
        service,
        composeUp(operation, '--detach', '--no-recreate', '--no-deps', service),
      );
    const error = await (status === 'created'
      ? launches.get(service)
      : startAgain(operation, container));
    histories[id] = withRequest(history, context.monotonicNow(), error);
  };
  for (let at = 0; at < due.length; at += PARALLEL_MAX)
    await Promise.all(due.slice(at, at + PARALLEL_MAX).map(start));
  const hasOpenRequest = operation.remainingMs() < 100 || context.signal.aborted;
  const record = { ...before, histories, hasOpenRequest };
  await writeRecord(operation, record);
  return record;
}

/** Returns the reason for a failure, or undefined. */
export async function composeUp(
  operation: Operation,
  ...words: readonly string[]
): Promise<string | undefined> {
  const { settings } = operation;
  const files = [...settings.files, statePath(operation, 'override')];
  const command = composeCommand(
    { ...settings, files },
    'up',
    '--pull=never',
    '--no-build',
    ...words,
  );
  const output = await runCommand(operation, command);
  return output.ok ? undefined : `${settings.engine} compose up failed: ${output.fault}`;
}

async function startAgain(operation: Operation, container: Container): Promise<string | undefined> {
  const seconds = Math.ceil(Math.min(container.graceMs, GRACE_MS_MAX) / 1000);
  const words = isActive(container) ? ['restart', '-t', `${seconds}`] : ['start'];
  const output = await runEngine(operation, ...words, container.id);
  return output.ok ? undefined : output.fault;
}
