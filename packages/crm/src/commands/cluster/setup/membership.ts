/** Waits for the cluster to reach the state that a setup needs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, monotonicNow, type Result } from '@holdfast/base';
import type { ClusterStatus } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';

const LOOK_EVERY_MS = 200;

/** Waits until the cluster accepts changes and includes all of `members`. Returns an error message on timeout. */
export async function awaitMembers(
  shell: CrmShell,
  members: readonly string[],
  timeoutMs: number,
): Promise<Result<ClusterStatus, string>> {
  const end = monotonicNow() + timeoutMs;
  for (;;) {
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    if (status.ok && isReady(status.value, members)) return status;
    if (monotonicNow() > end) {
      const seen = status.ok ? status.value.ring.members.join(', ') : status.fault.message;
      return fail(`${members.join(' and ')} did not meet within ${timeoutMs / 1000} s (${seen})`);
    }
    await sleep(LOOK_EVERY_MS);
  }
}

function isReady(
  { quorum, dc, controller, ring }: ClusterStatus,
  members: readonly string[],
): boolean {
  const isJoining = controller === 'joining' || controller === 'waiting';
  const areThere = members.every((name) => ring.members.includes(name));
  return quorum.quorate && dc !== null && !isJoining && areThere;
}
