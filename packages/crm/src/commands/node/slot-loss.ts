/**
 * Holds back a planned switchover that would lose a logical slot of PostgreSQL. The scheduler cannot do this, because
 * it cannot tell a planned move from one that a fault requires.
 */
import { setTimeout } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { everyResourceElement } from '@holdfast/crm-language';
import { fetchCibConfiguration } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
} from '../../core/shell.ts';

/** PostgreSQL's synchronization pauses for up to 30 s. */
const WAIT = { limitMs: 45_000, pollMs: 1000 } as const;

async function hasDatabase(shell: CrmShell): Promise<boolean> {
  const read = await fetchCibConfiguration(shell);
  return (
    read.ok &&
    everyResourceElement(read.value.cib).some((each) => each.attributes['type'] === 'postgres')
  );
}

/** Returns false if a primary that the command would demote still has a slot that its standby lacks. */
export async function awaitLogicalSlots(
  shell: CrmShell,
  isDemoted: (resource: string, node: string) => boolean,
  { limitMs, pollMs }: Readonly<Record<keyof typeof WAIT, number>> = WAIT,
): Promise<boolean> {
  if (shell.cibFile !== undefined || shell.options.isForced || !(await hasDatabase(shell)))
    return true;
  const until = monotonicNow() + limitMs;
  for (let isFirst = true; ; isFirst = false) {
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    const warning = (status.ok ? status.value.resourceWarnings : undefined)?.find(
      ({ code, resource, node }) =>
        code === 'slot-sync' && isDemoted(resource.replace(/:\d+$/, ''), node),
    );
    if (warning === undefined) return true;
    if (isFirst)
      printShellInfo(shell, `waiting for the logical slots of ${warning.resource} to synchronize`);
    if (monotonicNow() >= until) {
      const text = `${warning.resource} on ${warning.node} reports: ${warning.message}; to lose the slots, repeat the command with crm --force`;
      printShellWarning(shell, text);
      return false;
    }
    await setTimeout(pollMs);
  }
}
