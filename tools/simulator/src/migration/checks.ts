/** Checks when a volume may have two primaries, and that a handover leaves nothing behind. */
import { YIELD_PATH } from '../volume/constraint.ts';
import type { Site } from './incidents.ts';

/** A disk or the link can fail between the agent's last check and the promotion. */
const UNNOTICED_MS = 500;
const SAMPLE_MS = 100;

/** Reports `two-promoted` unless the second primary joins a connected peer, and both copies were just current. */
export function watchPrimaries({ bench: { world }, volume }: Site): void {
  const { replicas } = volume;
  let inSyncAt = world.now();
  const sample = (): void => {
    if (replicas.every((each) => each.isInSync())) inSyncAt = world.now();
    const writers = replicas.filter((each) => {
      const { role, peerRole, disk, isSuspended } = each.status() ?? {};
      return role === 'Primary' && peerRole === 'Unknown' && disk === 'UpToDate' && !isSuspended;
    });
    if (writers.length > 1) world.report('split-brain', 'both primaries have resumed alone');
    world.queue.after(SAMPLE_MS, sample);
  };
  sample();
  for (const event of ['service-started', 'operation-ended'] as const)
    world.on(event, volume.checkPrimary.bind(volume));
  world.on('service-promoted', ({ node }) => {
    if (!replicas.every((each) => each.status()?.role === 'Primary')) return;
    const isConnected = replicas.some((each) => each.status()?.peerRole === 'Primary');
    const isCurrent =
      replicas.every((each) => each.isInSync()) || world.now() - inSyncAt <= UNNOTICED_MS;
    if (!isConnected || !isCurrent)
      world.report(
        'two-promoted',
        `${node} becomes a second primary, but the copies are not in sync`,
      );
  });
}

/** Reports `unmonitored` unless the monitor of every active resource is repeated. */
export function expectMonitors({ bench }: Site): void {
  const started = bench.collect('operation-started');
  const missing = (): readonly string[] =>
    bench.members().flatMap(({ name, services }) =>
      services
        .active()
        .filter((id) => !started.some(({ node, op }) => node === name && op.resource === id))
        .map((id) => `${id} on ${name}`),
    );
  bench.waitFor(() => missing().length === 0);
  bench.expect(missing().length === 0, `${missing().join(', ')} is monitored`, 'unmonitored');
}

/** Waits for the end of the handover, and reports `handover-left` if a part of it remains. */
export function expectHandoverEnd(site: Site, limitMs: number): void {
  const { bench } = site;
  bench.waitFor(() => findRemnant(site) === undefined, limitMs);
  const remnant = findRemnant(site);
  const what = `the handover ends within ${limitMs} ms, but ${remnant ?? ''}`;
  bench.expect(remnant === undefined, what, 'handover-left');
}

function findRemnant({ volume: { replicas } }: Site): string | undefined {
  if (replicas.every((each) => each.status()?.role === 'Primary')) return 'both nodes are primary';
  for (const replica of replicas) {
    if (replica.allowsTwoPrimaries()) return `${replica.host.name} allows two primaries`;
    if (replica.files.has(YIELD_PATH)) return `${replica.host.name} yields to its peer`;
  }
  return undefined;
}
