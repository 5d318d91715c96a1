/** Warns before a command takes nodes away, if that would cost the quorum or a service. */
import { formatDuration, LOCAL_DATA, milliseconds } from '@holdfast/base';
import type { DepartureCost, Methods, RpcFault } from '@holdfast/ipc';
import { acceptsByDefault } from '../../core/countdown.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
} from '../../core/shell.ts';
import { awaitLogicalSlots } from './slot-loss.ts';

type Departure = Methods['node.forecast']['params'];

/** Set for a `cluster stop` that another node runs over SSH after its own forecast. */
export const FORECAST_SHOWN = 'HOLDFAST_FORECAST_SHOWN';

/** The command itself reports these errors. */
const UNREPORTED: readonly RpcFault['code'][] = ['unreachable', 'forbidden'];
const LISTED_MAX = 10;

/** Prints the warnings and returns the forecast, or undefined if there is none. */
export async function warnOfDeparture(
  shell: CrmShell,
  departure: Departure,
): Promise<DepartureCost | undefined> {
  if (shell.cibFile !== undefined || process.env[FORECAST_SHOWN] !== undefined) return undefined;
  const answer = await callDaemonFromShell(shell, 'node.forecast', departure);
  const subject = subjectOf(departure);
  if (!answer.ok) {
    if (!UNREPORTED.includes(answer.fault.code))
      printShellWarning(shell, `cannot predict the effect of ${subject}: ${answer.fault.message}`);
    return undefined;
  }
  const cost = answer.value;
  const causes = cost.causes
    .slice(0, LISTED_MAX)
    .map(({ text, fix }) => `\n  ${text}${fix === null ? '' : `; fix: ${fix}`}`);
  if (isCostly(cost)) printShellWarning(shell, `${subject} ${effectOf(cost)}${causes.join('')}`);
  return cost;
}

/** Explains what a reboot of the peer would mean for a node that stays stopped. */
export function printResumptionNote(shell: CrmShell, cost: DepartureCost | undefined): void {
  if (cost?.resumption === undefined) return;
  const { node, peer, delayMs, isInMaintenance } = cost.resumption;
  const effect = isInMaintenance
    ? `for ${node}, which is in maintenance`
    : `${formatDuration(milliseconds(delayMs))} (resume-delay) for ${node} and then fences it; to prevent this, run crm node maintenance ${node} on ${peer} after the stop`;
  printShellInfo(shell, `if ${peer} reboots while ${node} is stopped, it waits ${effect}`);
}

/** Returns false if the standby would lose a logical slot or leave data behind, or has a cost that the user declines. */
export async function acceptsStandby(shell: CrmShell, nodes: readonly string[]): Promise<boolean> {
  if (!(await awaitLogicalSlots(shell, (_, node) => nodes.includes(node)))) return false;
  const cost = await warnOfDeparture(shell, { nodes, action: 'standby' });
  if (cost?.causes.some(({ code }) => code === LOCAL_DATA) && !mayLeaveData(shell)) return false;
  return !isCostly(cost) || acceptsWarning(shell);
}

/** Returns true if a database may move without its data. Otherwise prints how to allow that. */
export function mayLeaveData(shell: CrmShell): boolean {
  if (!shell.options.isForced)
    printShellWarning(shell, 'to leave the data behind, repeat the command with crm --force');
  return shell.options.isForced;
}

/** Returns false if a user at the terminal declines to continue. */
export function acceptsWarning(shell: CrmShell): Promise<boolean> {
  return acceptsByDefault(shell, 'Continue?');
}

export function isCostly(cost: DepartureCost | undefined): boolean {
  return cost !== undefined && cost.lost.length + cost.causes.length > 0;
}

function subjectOf({ nodes, action }: Departure): string {
  const names = nodes?.join(', ') ?? 'this node';
  return {
    standby: `putting ${names} in standby`,
    stop: `stopping ${names}`,
    fence: `fencing ${names}`,
  }[action];
}

function effectOf({ losesQuorum, lost }: DepartureCost): string {
  const more = lost.length > LISTED_MAX ? ` and ${lost.length - LISTED_MAX} more` : '';
  const stop = `stop ${lost.slice(0, LISTED_MAX).join(', ')}${more}`;
  if (losesQuorum)
    return `will cost the cluster its quorum${lost.length > 0 ? ` and ${stop}` : ''}`;
  return lost.length > 0
    ? `will ${stop}, which no other node can take over`
    : 'may stop a service, because the takeover may fail';
}
