/**
 * A model of `ocf:linbit:drbd`, which leaves every decision to DRBD. As the daemon does, it lets the real volume agent
 * guard the resource before a start or a promotion, and after a monitor.
 */
import type { Performed } from '@holdfast/agent';
import { OCF } from '@holdfast/base';
import type { AgentRun } from '@holdfast/world';
import { DRBD_RESOURCE } from './constraint.ts';
import { runDrbdCommand } from './drbd-commands.ts';
import type { Replica } from './replica.ts';

type Done = (result: Performed) => void;
/** Sends the notification with these meta-attributes to the volume agent. */
export type Guard = (meta: Readonly<Record<string, string>>, done: Done) => void;

const COMMANDS: Readonly<Record<string, string>> = {
  ...{ start: 'drbdadm adjust', promote: 'drbdadm primary' },
  ...{ demote: 'drbdadm secondary', stop: 'drbdsetup down' },
};
/** The default of `adjust_master_score`, for a secondary without a usable peer. */
const SCORES: Readonly<Record<string, number>> = { Consistent: 5, UpToDate: 1000 };
const BEST_SCORE = 10_000;

export function performLinbit(run: AgentRun, replica: Replica, guard: Guard, done: Done): void {
  const { task, intervalMs } = run.op;
  const end = (code: number, reason = ''): void => {
    run.setPromotionScore(scoreOf(replica));
    done({ code, reason, output: '' });
  };
  const act = (): void => {
    const line = COMMANDS[task];
    if (line === undefined) end(task === 'monitor' ? monitor(replica) : OCF.ok);
    else
      runDrbdCommand(replica, [...line.split(' '), DRBD_RESOURCE], ({ code, stderr }) => {
        run.after(1, end.bind(undefined, code === 0 ? OCF.ok : OCF.error, stderr));
      });
  };
  if (task !== 'start' && task !== 'promote' && intervalMs === 0) act();
  else
    guard({ CRM_meta_guard: task }, ({ code, reason }) => {
      run.after(1, code === OCF.noPrivilege ? end.bind(undefined, OCF.error, reason) : act);
    });
}

function monitor(replica: Replica): number {
  const role = replica.status()?.role;
  if (role === undefined) return OCF.notRunning;
  return role === 'Primary' ? OCF.promoted : OCF.ok;
}

function scoreOf(replica: Replica): number | undefined {
  const { role, disk = '', peerDisk } = replica.status() ?? {};
  const isKnown = disk === 'UpToDate' && (role === 'Primary' || peerDisk !== 'DUnknown');
  return isKnown ? BEST_SCORE : SCORES[disk];
}
