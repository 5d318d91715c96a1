/** A server's public key in SSH wire format: the key type name followed by the key data. */
import { createHash } from 'node:crypto';

/** Returns the fingerprint in the format that `ssh-keygen -l` prints. */
export function sshFingerprint(key: Uint8Array): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

/** Returns the key type, such as `ssh-ed25519` or `ssh-rsa`, or undefined if the data is not a valid key. */
export function hostKeyKind(key: Buffer): string | undefined {
  if (key.length < 4) return undefined;
  const length = key.readUInt32BE(0);
  const kind = key.subarray(4, 4 + length).toString('latin1');
  return kind.length === length && /^[\w@.-]+$/.test(kind) ? kind : undefined;
}

/**
 * The signature algorithms to request for each key type, in order of preference. RSA keys use newer algorithms than
 * their type name suggests.
 */
const SIGNATURES: readonly (readonly [kind: string, signatures: readonly string[]])[] = [
  ['ssh-ed25519', ['ssh-ed25519']],
  ['ecdsa-sha2-nistp256', ['ecdsa-sha2-nistp256']],
  ['ecdsa-sha2-nistp384', ['ecdsa-sha2-nistp384']],
  ['ecdsa-sha2-nistp521', ['ecdsa-sha2-nistp521']],
  ['ssh-rsa', ['rsa-sha2-512', 'rsa-sha2-256']],
];

/**
 * Returns the signature algorithms, listing those for known key types first. A server with several keys presents the
 * first one requested, so that key must be one that we can verify.
 */
export function preferredSignatures(knownKinds: ReadonlySet<string>): readonly string[] {
  const known = SIGNATURES.filter(([kind]) => knownKinds.has(kind));
  const others = SIGNATURES.filter(([kind]) => !knownKinds.has(kind));
  return [...known, ...others].flatMap(([, signatures]) => signatures);
}
