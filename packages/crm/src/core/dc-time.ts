/** The time on the DC, whose clock decides when a rule expires. */
import { callDaemonFromShell, type CrmShell } from './shell.ts';

/** Returns the local time if no daemon reports that the DC's clock differs. */
export async function dcWallClockMs(shell: CrmShell): Promise<number> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const skew = status.ok
    ? status.value.clockSkews?.find(({ node }) => node === status.value.dc)
    : undefined;
  return skew?.nowMs ?? shell.io.now();
}
