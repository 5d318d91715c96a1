/**
 * Reads secauth, crypto_cipher and crypto_hash, which determine whether datagrams are encrypted and authenticated
 * (rule T4.30).
 */
import type { CheckedSection, ConfValue } from '../check/check.ts';
import { addFault, addWarning, type ConfFindings } from '../fault.ts';
import type { CryptoConf } from '../model.ts';
import { CONF_CIPHERS, CONF_HASHES } from '../schema.ts';

const WEAK_CIPHERS: ReadonlySet<string> = new Set(['none', '3des', 'aes128', 'aes128-ctr']);
const WEAK_HASHES: ReadonlySet<string> = new Set(['md5', 'sha1']);

/**
 * Reads the crypto settings. secauth implies a cipher and a hash unless they are set explicitly. The default is no
 * encryption.
 */
export function readCryptoSection(
  totem: CheckedSection | undefined,
  isWithoutKnet: boolean,
  lastLine: number,
  found: ConfFindings,
): CryptoConf {
  const texts = totem?.texts ?? new Map<string, ConfValue<string>>();
  const secauth = texts.get('secauth');
  const isOn = secauth?.value === 'on';
  const cipherRead = texts.get('crypto_cipher');
  const hashRead = texts.get('crypto_hash');
  const cipher = chosenOf(CONF_CIPHERS, cipherRead, isOn ? 'aes256' : 'none');
  // Corosync 2 supplies a hash for a cipher unless secauth is off.
  const hasHash = isOn || (isWithoutKnet && cipher !== 'none' && secauth === undefined);
  const hash = chosenOf(CONF_HASHES, hashRead, hasHash ? 'sha256' : 'none');
  const crypto: CryptoConf = { cipher, hash, isWeak: isWeak(cipher, hash) };
  checkCrypto({ cipher: cipherRead, hash: hashRead }, crypto, found);
  if (hash === 'none') warnUnsealed(secauth, totem?.line ?? lastLine, found);
  return crypto;
}

function chosenOf<Word extends string>(
  words: readonly Word[],
  read: ConfValue<string> | undefined,
  absent: Word,
): Word {
  return words.find((each) => each === read?.value) ?? absent;
}

function isWeak(cipher: CryptoConf['cipher'], hash: CryptoConf['hash']): boolean {
  return hash !== 'none' && (WEAK_CIPHERS.has(cipher) || WEAK_HASHES.has(hash));
}

type Given = {
  readonly cipher: ConfValue<string> | undefined;
  readonly hash: ConfValue<string> | undefined;
};

function checkCrypto(given: Given, crypto: CryptoConf, found: ConfFindings): void {
  const isAboutHash = WEAK_HASHES.has(crypto.hash) && !WEAK_CIPHERS.has(crypto.cipher);
  const chosen = isAboutHash ? given.hash : (given.cipher ?? given.hash);
  if (chosen === undefined) return;
  const key = chosen === given.hash ? 'totem.crypto_hash' : 'totem.crypto_cipher';
  const place = { ...chosen, key };
  if (crypto.hash === 'none' && crypto.cipher !== 'none') {
    addFault(found, place, 'needs a crypto_hash other than none', 'set crypto_hash: sha256');
  } else if (crypto.isWeak) {
    const what = 'selects a weak algorithm and is ignored; traffic is encrypted with AES-256-GCM';
    addWarning(found, place, what, 'set crypto_cipher: aes256 and crypto_hash: sha256');
  } else if (crypto.hash !== 'none') {
    addWarning(
      found,
      place,
      'does not select the algorithm; traffic is always encrypted with AES-256-GCM',
    );
  }
}

function warnUnsealed(
  secauth: ConfValue<string> | undefined,
  line: number,
  found: ConfFindings,
): void {
  const state = secauth === undefined ? 'is not set and defaults to off' : 'is off';
  const what = `${state}: anyone on this network can read cluster traffic, join the cluster and control it`;
  const place = { line: secauth?.line ?? line, key: 'totem.secauth' };
  addWarning(found, place, what, 'generate a key and set secauth: on');
}
