/** Handles the requests with which another host sets up or revokes SSH access between the nodes. */
import { fail, isSshPeer, ok, type Result, type SshPeer } from '@holdfast/base';
import type { CrmShell } from '../../../../core/shell.ts';
import { findClusterHosts } from '../../../../host/cluster-hosts.ts';
import { readOwnCorosyncConf } from '../../../../host/corosync-file.ts';
import { localSshIdentity, revokeSshPeers, trustSshPeers } from '../../../../host/ssh/trust.ts';

export type SshRequest =
  | { readonly kind: 'ssh-identity' }
  | { readonly kind: 'ssh-trust'; readonly peers: readonly SshPeer[] }
  /** Without `node`, all nodes are revoked and the host's own key is deleted. */
  | { readonly kind: 'ssh-revoke'; readonly node?: string };

export type SshIdentity = {
  readonly cluster: string;
  readonly peer: SshPeer;
  /** The reason why other nodes may be unable to log in without a prompt. */
  readonly warning?: string | undefined;
};

export type SshAnswers = {
  readonly 'ssh-identity': SshIdentity;
  readonly 'ssh-trust': undefined;
  readonly 'ssh-revoke': undefined;
};

/** Returns the request, or undefined if the value is not a valid request of these kinds. */
export function readSshRequest(value: unknown): SshRequest | undefined {
  const { kind, peers, node } = Object(value) as Record<string, unknown>;
  if (kind === 'ssh-identity') return { kind };
  if (kind === 'ssh-trust' && Array.isArray(peers) && peers.every(isSshPeer))
    return { kind, peers };
  if (kind === 'ssh-revoke') return typeof node === 'string' ? { kind, node } : { kind };
  return undefined;
}

export async function answerSshRequest(
  shell: CrmShell,
  request: SshRequest,
): Promise<Result<SshAnswers[SshRequest['kind']], string>> {
  if (request.kind === 'ssh-identity') return readSshIdentity(shell);
  const { root } = shell.options;
  const done = await (request.kind === 'ssh-trust'
    ? trustSshPeers(root, request.peers)
    : revokeSshPeers(root, request.node));
  return done.ok ? ok(undefined) : done;
}

/** Returns this node's identity. The daemon does not have to be running. */
export async function readSshIdentity(shell: CrmShell): Promise<Result<SshIdentity, string>> {
  const file = await readOwnCorosyncConf(shell);
  if (!file.ok) return file;
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const local = hosts.value.find(({ isLocal }) => isLocal);
  if (local === undefined) return fail(`this host is not one of the nodes in ${file.value.path}`);
  // Before the first join there is no other node, but it will probably be on the same network as this one.
  const { address } = hosts.value.find(({ isLocal }) => !isLocal) ?? local;
  const identity = await localSshIdentity(shell.options.root, local.name, address);
  return ok({ cluster: file.value.conf.totem.clusterName ?? '', ...identity });
}
