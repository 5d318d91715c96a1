/** The invariants of the watchdog keeper and of the lease that the daemon grants to it. */
import { InvariantError } from '@holdfast/base';
import type { WatchdogGuardState } from './keeper.ts';
import type { LeaseState } from './lease.ts';

/**
 * Checks that the last feed was justified, which no message or disk can violate. The keeper runs this check after
 * every step, before it feeds the watchdog.
 */
export function checkKeeperRuntimeInvariants(state: WatchdogGuardState): void {
  const { fedAt, timeoutMs, diskCount } = state;
  const { lease, disksRead } = state.fedWith;
  if (lease === undefined || lease.lease === 'idle') return;
  if (fedAt - lease.at > timeoutMs / 4)
    throw new InvariantError(
      `the watchdog is fed only with a recent lease: the lease was ${fedAt - lease.at} ms old, and the timeout is ${timeoutMs} ms`,
    );
  if (lease.lease === 'vouched') return;
  if (diskCount === 0 && lease.lease === 'lost')
    throw new InvariantError(
      `without disks, the watchdog is fed only in a partition that may run resources: the lease was ${lease.lease}`,
    );
  // A fencing message is written to a majority of the disks, so the unread disks must not be a majority.
  if (2 * (diskCount - disksRead) > diskCount)
    throw new InvariantError(
      `the watchdog is fed only if a fencing message would have been seen: ${disksRead} of ${diskCount} disks were read`,
    );
}

/** Checks all invariants of the keeper. */
export function checkKeeperInvariants(state: WatchdogGuardState): void {
  checkKeeperRuntimeInvariants(state);
  const { phase, isDaemonLost, lease, seen, diskCount } = state;
  if (phase === 'disarmed' && isDaemonLost && lease !== undefined && lease.lease !== 'idle')
    throw new InvariantError(
      `the watchdog stays armed if the daemon dies after it has become active: the last lease was ${lease.lease}`,
    );
  for (const disk of seen)
    if (disk < 0 || disk >= diskCount)
      throw new InvariantError(
        `only configured disks count as read: index ${disk} with ${diskCount} disks`,
      );
}

/** Checks all invariants of the lease. */
export function checkLeaseInvariants({ rights, matters }: LeaseState): void {
  if (rights !== 'lost' && !matters)
    throw new InvariantError(
      `a node that may run resources is not idle: the partition rights are ${rights}`,
    );
}
