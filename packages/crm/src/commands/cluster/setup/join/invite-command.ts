/** Defines `cluster invite`, which issues a code that lets one host join without ssh. */
import { defineShellCommand } from '../../../../core/level.ts';

export const clusterInviteCommand = defineShellCommand({
  names: 'invite',
  help: 'Issue a one-time code that lets another host join without ssh.',
  details: `Prints a code and waits for up to ten minutes. On the other host, run crm cluster join --code - and enter the code. Both sides prove that they know the code, and the cluster key is sent encrypted. The invitation is canceled after five failed attempts. If the cluster has several members, the new host needs a code from each.`,
  run: async (shell) => (await import('./invitation.ts')).inviteHost(shell),
});
