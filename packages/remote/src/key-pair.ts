/** Generates SSH keys. */

export type SshKeyPair = { readonly private: string; readonly public: string };

const ATTEMPTS_MAX = 10;

/** Returns an Ed25519 key pair in OpenSSH's formats. */
export async function generateSshKeyPair(): Promise<SshKeyPair> {
  const { default: ssh2 } = await import('ssh2');
  // ssh2 drops a leading zero byte when it encodes the public key, so about one key in 256 is malformed.
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const pair = ssh2.utils.generateKeyPairSync('ed25519');
    if (!(ssh2.utils.parseKey(pair.private) instanceof Error)) return pair;
  }
  throw new Error('ssh2 did not generate a valid key');
}
