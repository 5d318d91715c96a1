/** Revokes the SSH access between a removed node and the remaining nodes. */
import type { Result } from '@holdfast/base';
import { type CrmShell, printShellWarning } from '../../../../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAccess,
  onClusterHosts,
} from '../../../../host/cluster-hosts.ts';
import { readSshPeers } from '../../../../host/ssh/peers.ts';
import { revokeSshPeers } from '../../../../host/ssh/trust.ts';
import { catchHostFault } from '../../../../host/system-errors.ts';
import { memberOverSsh } from '../join/member-connection.ts';

function hasSshTrust({ options: { root } }: CrmShell): boolean {
  return readSshPeers(root).length > 0;
}

/** Deletes the removed node's key and its authorizations. */
export async function revokeOnRemovedNode(
  shell: CrmShell,
  node: string,
  access: ClusterHostAccess,
): Promise<void> {
  if (!hasSshTrust(shell)) return;
  const revoked = await memberOverSsh(node, access).ask({ kind: 'ssh-revoke' });
  if (!revoked.ok)
    printShellWarning(
      shell,
      `${node} may still accept the SSH keys of the other nodes (${revoked.fault}); on ${node}, delete the lines that contain holdfast-node from authorized_keys`,
    );
}

export async function revokeOnRemainingNodes(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  node: string,
): Promise<void> {
  if (!hasSshTrust(shell)) return;
  const remaining = hosts.filter(({ name }) => name !== node);
  const answers = await onClusterHosts(
    shell,
    remaining,
    (access, { name, isLocal }): Promise<Result<void, string>> =>
      isLocal
        ? catchHostFault(() => revokeSshPeers(shell.options.root, node))
        : memberOverSsh(name, access).ask({ kind: 'ssh-revoke', node }),
  );
  for (const { host, answer } of answers) {
    if (answer.ok) continue;
    const text = `${host.name} still accepts the SSH key of ${node} (${answer.fault}); on ${host.name}, delete the line that ends with holdfast-node:${node} from authorized_keys`;
    printShellWarning(shell, text);
  }
}
