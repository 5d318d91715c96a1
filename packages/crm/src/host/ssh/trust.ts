/**
 * Lets the nodes log in to each other over SSH without a prompt. Each node has a key of its own, which never leaves
 * it. This grants nothing new: a host that has the cluster key can already run any agent as root on every node.
 */
import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ok, type Result, sameNodeName } from '@holdfast/base';
import { generateSshKeyPair } from '@holdfast/remote';
import { writeHostFile } from '../replace-file.ts';
import { writeAuthorizedNodes } from './authorized-keys.ts';
import {
  readSshPeers,
  SSH_NODE_KEY_PATH,
  SSH_PEERS_PATH,
  SSH_TRUST_DIRECTORY,
  type SshPeer,
} from './peers.ts';
import { readSshServerSettings } from './server-settings.ts';

/** Names the account whose `authorized_keys` file has the other nodes' keys. */
const ACCOUNT_PATH = `${SSH_TRUST_DIRECTORY}/account`;

/** Returns this node's identity, and generates its key if it has none. */
export async function localSshIdentity(root: string, node: string): Promise<SshPeer> {
  const keyFile = join(root, SSH_NODE_KEY_PATH);
  if (!existsSync(keyFile) || !existsSync(`${keyFile}.pub`)) {
    const pair = await generateSshKeyPair();
    await writeHostFile(keyFile, pair.private, { mode: 0o600 });
    await writeHostFile(`${keyFile}.pub`, `${pair.public}\n`, { mode: 0o644 });
  }
  const { port, hostKeys } = await readSshServerSettings(root);
  const publicKey = readFileSync(`${keyFile}.pub`, 'utf8').trim().split(' ', 2).join(' ');
  return { node, user: await chooseAccount(root), port, hostKeys, publicKey };
}

/** Returns root or, if the server does not let root log in, the user who ran sudo. */
async function chooseAccount(root: string): Promise<string> {
  if ((await readSshServerSettings(root)).allowsRootKeys) return 'root';
  const recorded = recordedAccount(root) ?? 'root';
  return recorded === 'root' ? (process.env['SUDO_USER'] ?? 'root') : recorded;
}

function recordedAccount(root: string): string | undefined {
  const path = join(root, ACCOUNT_PATH);
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
}

/** Records and authorizes these nodes. An entry replaces an earlier one for the same node. */
export function trustSshPeers(
  root: string,
  added: readonly SshPeer[],
): Promise<Result<void, string>> {
  const isReplaced = ({ node }: SshPeer): boolean =>
    added.some((each) => sameNodeName(each.node, node));
  return writePeers(root, [...readSshPeers(root).filter((peer) => !isReplaced(peer)), ...added]);
}

/** Revokes one node or, without a name, all nodes and this node's own key. */
export async function revokeSshPeers(root: string, node?: string): Promise<Result<void, string>> {
  const account = recordedAccount(root);
  if (node !== undefined) {
    const remaining = readSshPeers(root).filter((peer) => !sameNodeName(peer.node, node));
    return account === undefined ? ok(undefined) : writePeers(root, remaining, account);
  }
  const revoked =
    account === undefined ? ok(undefined) : await writeAuthorizedNodes(root, account, []);
  if (revoked.ok) await rm(join(root, SSH_TRUST_DIRECTORY), { recursive: true, force: true });
  return revoked;
}

async function writePeers(
  root: string,
  peers: readonly SshPeer[],
  givenAccount?: string,
): Promise<Result<void, string>> {
  const account = givenAccount ?? (await chooseAccount(root));
  const previous = recordedAccount(root) ?? account;
  // This fails if the previous account was deleted, in which case there is nothing to revoke.
  if (previous !== account) await writeAuthorizedNodes(root, previous, []);
  // The account is recorded first, so that its keys can be revoked even after an interruption.
  await writeHostFile(join(root, ACCOUNT_PATH), `${account}\n`, { mode: 0o644 });
  const text = `${JSON.stringify(peers, undefined, 2)}\n`;
  await writeHostFile(join(root, SSH_PEERS_PATH), text, { mode: 0o644 });
  return writeAuthorizedNodes(root, account, peers);
}
