/** Exchanges SSH identities between this node and other nodes, so that each can log in to the others. */
import { fail, isSshPeer, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../../../core/shell.ts';
import { trustSshPeers } from '../../../../host/ssh/trust.ts';
import type { MemberConnection } from '../join/member-connection.ts';
import type { SshIdentity } from './requests.ts';

export type IdentifiedMember = SshIdentity & { readonly member: MemberConnection };

/** Requests a member's identity, and rejects a host that belongs to another cluster. */
export async function identifyMember(
  member: MemberConnection,
  own: SshIdentity,
): Promise<Result<IdentifiedMember, string>> {
  const identity = await member.ask({ kind: 'ssh-identity' });
  if (!identity.ok) return identity;
  const { cluster, peer } = identity.value;
  if (!isSshPeer(peer)) return fail(`${member.name} sent an invalid SSH identity`);
  return cluster === own.cluster
    ? ok({ ...identity.value, member })
    : fail(`${member.name} belongs to another cluster, ${cluster}`);
}

/** Installs every node's identity on all the others, and returns the nodes' warnings. */
export async function exchangeSshIdentities(
  shell: CrmShell,
  own: SshIdentity,
  members: readonly IdentifiedMember[],
): Promise<Result<readonly string[], string>> {
  const all = [own, ...members].map(({ peer }) => peer);
  const trusted = await trustSshPeers(shell.options.root, all.slice(1));
  if (!trusted.ok) return trusted;
  for (const { member, peer } of members) {
    const sent = await member.ask({
      kind: 'ssh-trust',
      peers: all.filter((each) => each !== peer),
    });
    if (!sent.ok) return sent;
  }
  return ok([own, ...members].flatMap(({ warning }) => warning ?? []));
}
