/**
 * Lets the nodes log in to each other over SSH without a prompt. Each node has a key of its own, which never leaves
 * it. This grants nothing new: a host that has the cluster key can already run any agent as root on every node.
 */
import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  ok,
  type Result,
  sameNodeName,
  SSH_NODE_KEY_PATH,
  SSH_PEERS_PATH,
  SSH_TRUST_DIRECTORY,
  type SshPeer,
} from '@holdfast/base';
import { generateSshKeyPair } from '@holdfast/remote';
import { writeHostFile } from '../replace-file.ts';
import { writeAuthorizedNodes } from './authorized-keys.ts';
import { readSshPeers } from './peers.ts';
import { readSshServerSettings } from './server-settings.ts';

/** Names the account whose `authorized_keys` file has the other nodes' keys. */
const ACCOUNT_PATH = `${SSH_TRUST_DIRECTORY}/account`;

/** Returns this node's identity for a peer at `clientAddress`, and generates the node's key if it has none. */
export async function localSshIdentity(
  root: string,
  node: string,
  clientAddress: string,
): Promise<{ readonly peer: SshPeer; readonly warning: string | undefined }> {
  const keyFile = join(root, SSH_NODE_KEY_PATH);
  if (!existsSync(keyFile) || !existsSync(`${keyFile}.pub`)) {
    const pair = await generateSshKeyPair();
    await writeHostFile(keyFile, pair.private, { mode: 0o600 });
    await writeHostFile(`${keyFile}.pub`, `${pair.public}\n`, { mode: 0o644 });
  }
  const server = await readSshServerSettings(root, clientAddress);
  const publicKey = readFileSync(`${keyFile}.pub`, 'utf8').trim().split(' ', 2).join(' ');
  const user = await chooseAccount(root, server.allowsRootKeys);
  const peer = { node, user, port: server.port, hostKeys: server.hostKeys, publicKey };
  return { peer, warning: describeLimit(peer, server.allowsRootKeys) };
}

function describeLimit(
  { node, user, hostKeys }: SshPeer,
  allowsRootKeys: boolean,
): string | undefined {
  if (hostKeys.length === 0)
    return `${node} has no SSH server, so commands such as crm cluster health cannot reach it; install openssh-server there, then run: crm cluster trust`;
  if (allowsRootKeys) return undefined;
  return user === 'root'
    ? `the SSH server on ${node} does not allow root to log in, so other nodes cannot reach it; as a user with sudo on ${node}, run: sudo crm cluster trust`
    : `the SSH server on ${node} does not allow root to log in, so other nodes log in as ${user}; they will prompt for a password unless sudo is configured with NOPASSWD`;
}

/** Chooses and records root or, if the server does not allow root to log in, the user who ran sudo. */
async function chooseAccount(root: string, allowsRootKeys: boolean): Promise<string> {
  const previous = recordedAccount(root);
  const fallback =
    previous === undefined || previous === 'root' ? process.env['SUDO_USER'] : previous;
  const account = allowsRootKeys ? 'root' : (fallback ?? 'root');
  // This fails if the previous account was deleted, in which case there is nothing to revoke.
  if (previous !== undefined && previous !== account)
    await writeAuthorizedNodes(root, previous, []);
  await writeHostFile(join(root, ACCOUNT_PATH), `${account}\n`, { mode: 0o644 });
  return account;
}

function recordedAccount(root: string): string | undefined {
  const path = join(root, ACCOUNT_PATH);
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
}

/** Records and authorizes exactly these nodes, which revokes any node that has left the cluster. */
export async function trustSshPeers(
  root: string,
  peers: readonly SshPeer[],
): Promise<Result<void, string>> {
  const text = `${JSON.stringify(peers, undefined, 2)}\n`;
  await writeHostFile(join(root, SSH_PEERS_PATH), text, { mode: 0o644 });
  return writeAuthorizedNodes(root, recordedAccount(root) ?? 'root', peers);
}

/** Revokes one node or, without a name, all nodes and this node's own key. */
export async function revokeSshPeers(root: string, node?: string): Promise<Result<void, string>> {
  const peers = readSshPeers(root);
  const remaining = peers.filter((peer) => node !== undefined && !sameNodeName(peer.node, node));
  const revoked =
    remaining.length === peers.length ? ok(undefined) : await trustSshPeers(root, remaining);
  if (node === undefined)
    await rm(join(root, SSH_TRUST_DIRECTORY), { recursive: true, force: true });
  return revoked;
}
