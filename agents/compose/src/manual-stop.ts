/** Distinguishes `docker stop` from a crash. A backup may be copying the files of a container that it has stopped. */
import { constants } from 'node:os';
import { type Container, isActive, readStoredContainer } from './containers.ts';
import { type Operation, runEngine, within } from './operation.ts';

const QUERY_MS = 5000;

/**
 * Docker sets its flag for every signal that a user sends, including a reload and `docker kill`. Its events show which
 * signal it was, but it keeps only the latest ones, and loses them when it restarts.
 */
export async function isStoppedByHand(
  operation: Operation,
  container: Container,
): Promise<boolean> {
  if (operation.settings.engine === 'podman')
    return isActive(container) ? container.status === 'stopping' : container.isStoppedByUser;
  if (container.status === 'created') return false;
  const { HasBeenManuallyStopped: flag } = await readStoredContainer(operation, container.id);
  if (flag === false || (flag === undefined && isActive(container))) return false;
  const events = await readEvents(operation, container);
  const isRequested = events.some((each) => each === 'stop' || isStopSignal(each, container));
  if (isRequested || isActive(container)) return isRequested;
  return flag === true && !events.includes('die');
}

/** Returns the events of the current run, such as `kill 15`. A stop in progress is at most a grace period old. */
async function readEvents(operation: Operation, container: Container): Promise<readonly string[]> {
  const now = operation.context.now();
  const startedAt = Date.parse(container.startedAt) || 0;
  const since = isActive(container)
    ? Math.max(startedAt, now - container.graceMs - QUERY_MS)
    : startedAt;
  const output = await runEngine(
    within(operation, QUERY_MS),
    'events',
    `--since=${(since / 1000).toFixed(3)}`,
    `--until=${(now / 1000).toFixed(3)}`,
    `--filter=container=${container.id}`,
    '--format={{.Action}} {{index .Actor.Attributes "signal"}}',
  );
  return output.ok ? output.value.split('\n').map((line) => line.trim()) : [];
}

function isStopSignal(event: string, { stopSignal }: Container): boolean {
  const numbers: Readonly<Record<string, number | undefined>> = { ...constants.signals };
  return event === `kill ${numbers[`SIG${stopSignal}`] ?? stopSignal}`;
}
