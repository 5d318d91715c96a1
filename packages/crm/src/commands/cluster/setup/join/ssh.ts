/** Sets up SSH access between a joining host and the members. A failure here does not prevent the join. */
import type { Result } from '@holdfast/base';
import type { CrmShell } from '../../../../core/shell.ts';
import { revokeSshPeers } from '../../../../host/ssh/trust.ts';
import { catchHostFault } from '../../../../host/system-errors.ts';
import type { MemberConnection } from './member-connection.ts';
import { exchangeSshIdentities, type IdentifiedMember, identifyMember } from '../ssh/exchange.ts';
import { readSshIdentity } from '../ssh/requests.ts';

/** Returns the remaining risks. This must precede the admission, which closes the connection of an invitation. */
export async function trustMembers(
  shell: CrmShell,
  members: readonly MemberConnection[],
): Promise<readonly string[]> {
  const exchanged = await catchHostFault(() => exchange(shell, members));
  if (!exchanged.ok)
    return [
      `SSH access between the nodes was not set up (${exchanged.fault}); after fixing this, run: crm cluster trust`,
    ];
  shell.io.out("The nodes have authorized each other's SSH keys for cluster-wide commands.\n");
  return exchanged.value;
}

async function exchange(
  shell: CrmShell,
  members: readonly MemberConnection[],
): Promise<Result<readonly string[], string>> {
  const own = await readSshIdentity(shell);
  if (!own.ok) return own;
  const identified: IdentifiedMember[] = [];
  for (const member of members) {
    const one = await identifyMember(member, own.value);
    if (!one.ok) return one;
    identified.push(one.value);
  }
  return exchangeSshIdentities(shell, own.value, identified);
}

/** Revokes the access after a failed admission. Deleting the local key is sufficient if a member is unreachable. */
export async function distrustMembers(
  shell: CrmShell,
  node: string,
  members: readonly MemberConnection[],
): Promise<void> {
  await catchHostFault(() => revokeSshPeers(shell.options.root));
  for (const member of members) await member.ask({ kind: 'ssh-revoke', node });
}
