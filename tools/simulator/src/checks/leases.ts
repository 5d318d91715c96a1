/**
 * Checks the leases with which a daemon keeps its watchdog fed. A lease that lasts too long causes two owners only if a
 * stop also hangs and the safety factor of the watchdog wait is used up, so it is reported as soon as it is granted.
 */
import { clusterOption } from '@holdfast/cib';
import { hasNodeQdeviceGraceEnded } from '@holdfast/node';
import type { Daemon, World } from '@holdfast/world';

function isInAgreedView({ ring, node: { controller, trust } }: Daemon): boolean {
  return ring.isOperational() && controller.view.kind === 'agreed' && trust.kind === 'sure';
}

function hasLostRights({ node: { controller } }: Daemon): boolean {
  return (
    controller.quorum.kind === 'inquorate' &&
    clusterOption(controller.store.configuration, 'no-quorum-policy') !== 'ignore'
  );
}

/** Returns the reason why the lease has expired, or undefined if it has not. */
function whyExpired(daemon: Daemon, entitledAt: number | undefined): string | undefined {
  if (entitledAt === undefined) return 'its last partition had no quorum';
  const now = daemon.machine.now();
  if (now - entitledAt > daemon.settings.ring.consensusMs)
    return `it has had no agreed view for ${now - entitledAt} ms`;
  return now > entitledAt && hasNodeQdeviceGraceEnded(daemon.node, now)
    ? "it has no agreed view, and the arbitrator's vote may have moved"
    : undefined;
}

/** Reports `expired-lease` if a daemon extends its lease although the other nodes may be waiting for its reset. */
export function watchLeases(world: World): void {
  /** The last time at which each daemon was known to be in a partition that may run resources. */
  const entitledAt = new WeakMap<Daemon, number | undefined>();
  const engaged = new WeakSet<Daemon>();
  world.on('effect', ({ node, effect }) => {
    if (effect.kind !== 'engage-watchdog') return;
    const { daemon } = world.host(node);
    if (daemon === undefined) return;
    entitledAt.set(daemon, daemon.machine.now());
    engaged.add(daemon);
  });
  world.on('lease-renewed', ({ node, lease }) => {
    const { daemon } = world.host(node);
    if (daemon === undefined) return;
    if (isInAgreedView(daemon))
      entitledAt.set(daemon, hasLostRights(daemon) ? undefined : daemon.machine.now());
    if (lease !== 'idle') engaged.add(daemon);
    if (lease === 'lost' || !engaged.has(daemon)) return;
    const why =
      lease === 'idle' ? 'it has been active' : whyExpired(daemon, entitledAt.get(daemon));
    if (why !== undefined)
      world.report('expired-lease', `${node} renews the lease "${lease}", although ${why}`);
  });
}
