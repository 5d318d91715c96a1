/** The time on the DC, whose clock decides when a rule expires. */
import { ownProcessIdentity } from '@holdfast/base/processes';
import type { OverrideTerm } from './cib/resource-edits.ts';
import { callDaemonFromShell, type CrmShell } from './shell.ts';

/** Returns the local time if no daemon reports that the DC's clock differs. */
export async function dcWallClockMs(shell: CrmShell): Promise<number> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const skew = status.ok
    ? status.value.clockSkews?.find(({ node }) => node === status.value.dc)
    : undefined;
  return skew?.nowMs ?? shell.io.now();
}

/** Returns the term of a temporary setting, which also ends if this process or its node is lost. */
export async function overrideTerm(shell: CrmShell, durationMs: number): Promise<OverrideTerm> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const identity = ownProcessIdentity();
  return {
    end: new Date((await dcWallClockMs(shell)) + durationMs),
    owner:
      status.ok && identity !== undefined ? { ...identity, node: status.value.node } : undefined,
  };
}
