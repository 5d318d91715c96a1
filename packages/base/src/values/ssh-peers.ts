/** The record of how to log in to the other nodes, which `crm cluster join` and `crm cluster trust` write. */
import { parseJsonText } from '../text/json-text.ts';

/** A node's SSH identity. It contains only public information. */
export type SshPeer = {
  readonly node: string;
  /** The account that accepts the keys of the other nodes. */
  readonly user: string;
  readonly port: number;
  /** The public host keys as `TYPE BASE64`. Empty if the node has no SSH server. */
  readonly hostKeys: readonly string[];
  /** The public key with which the node logs in to the others. */
  readonly publicKey: string;
};

export const SSH_TRUST_DIRECTORY = 'etc/holdfast/ssh';
export const SSH_PEERS_PATH = `${SSH_TRUST_DIRECTORY}/peers.json`;
export const SSH_NODE_KEY_PATH = `${SSH_TRUST_DIRECTORY}/id_ed25519`;

/** Validates an identity strictly, because its fields are written to `authorized_keys` and to an SSH configuration. */
export function isSshPeer(value: unknown): value is SshPeer {
  const { node, user, port, hostKeys, publicKey } = Object(value) as Record<string, unknown>;
  const matches = (text: unknown, form: RegExp): boolean =>
    typeof text === 'string' && form.test(text);
  const isKey = (key: unknown): boolean => matches(key, /^(ssh|ecdsa)-[\w-]+ [\w+/]+=*$/);
  return (
    matches(node, /^[\w.:-]+$/) &&
    matches(user, /^\w[\w.-]*\$?$/) &&
    Number.isInteger(port) &&
    Array.isArray(hostKeys) &&
    [publicKey, ...(hostKeys as unknown[])].every(isKey)
  );
}

export function parseSshPeers(text: string): readonly SshPeer[] {
  const parsed = parseJsonText(text);
  return parsed.ok && Array.isArray(parsed.value) ? parsed.value.filter(isSshPeer) : [];
}
