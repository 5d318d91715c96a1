/** Authentication of IPMI 1.5 packets (IPMI v2.0 §22.17.1), for BMCs that do not support RMCP+. */
import { encodeUint32, padBytes, encodeUtf8 } from './bytes.ts';
import { ipmiMd5 } from './crypto.ts';
import type { Ipmi15Packet } from './packet.ts';

const PASSWORD_BYTES = 16;

/**
 * Returns a packet's MD5 authentication code, computed over password, session ID, message, sequence number and
 * password.
 */
export function md5Code(
  password: string,
  { sessionId, sequence, payload }: Pick<Ipmi15Packet, 'sessionId' | 'sequence' | 'payload'>,
): Uint8Array {
  const key = padBytes(encodeUtf8(password), PASSWORD_BYTES);
  return ipmiMd5(key, encodeUint32(sessionId), payload, encodeUint32(sequence), key);
}
