/** The states of a resource that has two primaries for the duration of a live migration. */
import { type DrbdStatus, isDrbdConnected } from './status.ts';

/**
 * This file exists on the primary that does not run the guest. If the connection fails, `holdfast-exec` delays that
 * node's fence-peer handler, so that the guest's copy is the one that continues. The file is only a preference: it
 * does not show where the guest is, because it is removed after the guest has arrived or when the wait must end.
 */
export function drbdYieldPath(resource: string, root = '/'): string {
  return `${root.replace(/\/$/, '')}/run/holdfast-volumes/${resource}.yield`;
}

export function hasDrbdTwoPrimaries(status: DrbdStatus): boolean {
  return (
    status.role === 'Primary' &&
    isDrbdConnected(status) &&
    status.peers.some(({ role }) => role === 'Primary')
  );
}
