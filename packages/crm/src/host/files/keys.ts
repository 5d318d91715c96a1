/** Recognizes certificates and private keys. */
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';

/** Covers PEM and JSON Web Keys. */
export function holdsPrivateKey(text: string): boolean {
  return /PRIVATE KEY-----|"kty"/.test(text);
}

export function certificateIn(text: string): X509Certificate | undefined {
  try {
    return text.includes('CERTIFICATE-----') ? new X509Certificate(text) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns a text that a certificate has in common with its private key. */
export function publicKeyIn(text: string): string | undefined {
  try {
    const key = holdsPrivateKey(text)
      ? createPublicKey(createPrivateKey(text))
      : certificateIn(text)?.publicKey;
    return key?.export({ type: 'spki', format: 'der' }).toString('base64');
  } catch {
    return undefined;
  }
}
