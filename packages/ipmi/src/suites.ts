/**
 * Cipher suites (IPMI v2.0 tables 22-20, 13-17 to 13-19), which define how logins are authenticated and how packets
 * are signed and encrypted.
 */
import type { HashAlgorithm } from './crypto.ts';

export type IpmiCipherSuite = {
  readonly id: number;
  /** The hash used for login authentication and key derivation. */
  readonly hash: HashAlgorithm;
  readonly authentication: number;
  readonly integrity: number;
  readonly confidentiality: number;
  /** Length in bytes of the truncated hash that signs a packet, or 0 if packets are not signed. */
  readonly codeBytes: number;
  /** Length in bytes of the truncated hash in RAKP message 4. */
  readonly proofBytes: number;
  readonly isSealed: boolean;
};

const AUTHENTICATION: Readonly<Record<HashAlgorithm, number>> = { sha1: 1, md5: 2, sha256: 3 };
const INTEGRITY: Readonly<Record<HashAlgorithm, number>> = { sha1: 1, md5: 2, sha256: 4 };
/** HMAC-SHA1-96, HMAC-MD5-128, HMAC-SHA256-128. */
const CODE_BYTES: Readonly<Record<HashAlgorithm, number>> = { sha1: 12, md5: 16, sha256: 16 };
const AES_CBC_128 = 1;

/**
 * The supported suites, all of which authenticate the user with a keyed hash. Suite 0 is not supported because it has
 * no authentication. The xRC4 suites (4, 5, 9, 10, 13, 14) and the keyless MD5-128 suites (11, 12) are not supported
 * because they are insecure.
 */
export const IPMI_CIPHER_SUITES: readonly IpmiCipherSuite[] = [
  suite(1, 'sha1', 'login'),
  suite(2, 'sha1', 'signed'),
  suite(3, 'sha1', 'sealed'),
  suite(6, 'md5', 'login'),
  suite(7, 'md5', 'signed'),
  suite(8, 'md5', 'sealed'),
  suite(15, 'sha256', 'login'),
  suite(16, 'sha256', 'signed'),
  suite(17, 'sha256', 'sealed'),
];

export function suiteById(id: number): IpmiCipherSuite | undefined {
  return IPMI_CIPHER_SUITES.find((each) => each.id === id);
}

/** Returns the suite with these three algorithm numbers, or undefined if no supported suite has them. */
export function suiteOf(algorithms: CipherSuiteAlgorithms): IpmiCipherSuite | undefined {
  return IPMI_CIPHER_SUITES.find(
    (each) =>
      each.authentication === algorithms.authentication &&
      each.integrity === algorithms.integrity &&
      each.confidentiality === algorithms.confidentiality,
  );
}

export type CipherSuiteAlgorithms = Pick<
  IpmiCipherSuite,
  'authentication' | 'integrity' | 'confidentiality'
>;

function suite(
  id: number,
  hash: HashAlgorithm,
  strength: 'login' | 'signed' | 'sealed',
): IpmiCipherSuite {
  const isSigned = strength !== 'login';
  const isSealed = strength === 'sealed';
  return {
    id,
    hash,
    authentication: AUTHENTICATION[hash],
    integrity: isSigned ? INTEGRITY[hash] : 0,
    confidentiality: isSealed ? AES_CBC_128 : 0,
    codeBytes: isSigned ? CODE_BYTES[hash] : 0,
    proofBytes: CODE_BYTES[hash],
    isSealed,
  };
}
