/** The record of how to log in to the other nodes, which `crm cluster join` and `crm cluster trust` write. */
import { accessSync, constants, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  parseSshPeers,
  sameNodeName,
  SSH_NODE_KEY_PATH,
  SSH_PEERS_PATH,
  type SshPeer,
} from '@holdfast/base';
import type { SshOptions } from '@holdfast/remote';

export function readSshPeers(root: string): readonly SshPeer[] {
  try {
    return parseSshPeers(readFileSync(join(root, SSH_PEERS_PATH), 'utf8'));
  } catch {
    return [];
  }
}

/** Returns the options for logging in to a node. Only root can read the node's key; other users use their own. */
export function sshOptionsForNode(root: string, node: string): SshOptions {
  const howToAcceptHostKey = (fingerprint: string): string =>
    `run: crm cluster trust ${node} --host-key ${fingerprint}`;
  const peer = readSshPeers(root).find((each) => sameNodeName(each.node, node));
  if (peer === undefined) return { howToAcceptHostKey };
  const keyFile = join(root, SSH_NODE_KEY_PATH);
  return {
    howToAcceptHostKey,
    defaults: { user: peer.user, port: peer.port },
    recordedHostKeys: peer.hostKeys,
    preferredKeyFile: isReadable(keyFile) ? keyFile : undefined,
  };
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
