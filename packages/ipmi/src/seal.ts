/** Signs and encrypts the packets of a session according to its cipher suite (IPMI v2.0 §13.28.4, §13.29). */
import { readByte, ipmiBytes, concat } from './bytes.ts';
import { aesDecrypt, aesEncrypt, hmac, isEqualConstantTime } from './crypto.ts';
import type { IpmiSessionKeys } from './keys.ts';
import {
  encodeRmcpPlusPacket,
  IPMI_PAYLOAD_TYPE,
  type RmcpPlusPacket,
  signedPart,
} from './packet.ts';
import type { IpmiCipherSuite } from './suites.ts';

export type IpmiProtection = { readonly suite: IpmiCipherSuite; readonly keys: IpmiSessionKeys };

type Sealed = {
  /** The session ID assigned by the receiver. */
  readonly sessionId: number;
  readonly sequence: number;
  /** An IPMI message. */
  readonly payload: Uint8Array;
  /** An unpredictable 16-byte initialization vector. Unused if the suite does not encrypt. */
  readonly iv: Uint8Array;
};

const BLOCK = 16;
const NEXT_HEADER = 0x07;
const PAD = 0xff;
/** Pad length and next header. */
const TRAILER_BYTES = 2;

export function sealIpmiPacket({ suite, keys }: IpmiProtection, packet: Sealed): Uint8Array {
  const isSigned = suite.codeBytes > 0;
  const payload = suite.isSealed ? encrypt(keys, packet) : packet.payload;
  const datagram = encodeRmcpPlusPacket({
    payloadType: IPMI_PAYLOAD_TYPE.message,
    sessionId: packet.sessionId,
    sequence: packet.sequence,
    payload,
    isSigned,
    isSealed: suite.isSealed,
  });
  if (!isSigned) return datagram;
  const padBytes = -(signedPart(datagram).length + TRAILER_BYTES) & 3;
  const pad = new Uint8Array(padBytes).fill(PAD);
  const signed = concat(datagram, pad, ipmiBytes(padBytes, NEXT_HEADER));
  return concat(signed, sign({ suite, keys }, signedPart(signed)));
}

/**
 * Returns the message in the packet, or undefined if the packet is not protected as the suite requires or was
 * protected with other keys.
 */
export function openIpmiPacket(
  protection: IpmiProtection,
  packet: RmcpPlusPacket,
): Uint8Array | undefined {
  const { suite, keys } = protection;
  if (packet.payloadType !== IPMI_PAYLOAD_TYPE.message) return undefined;
  if (packet.isSigned !== suite.codeBytes > 0 || packet.isSealed !== suite.isSealed)
    return undefined;
  if (packet.isSigned && !isSignatureRight(protection, packet)) return undefined;
  return suite.isSealed ? decrypt(keys, packet.payload) : packet.payload;
}

function sign({ suite, keys }: IpmiProtection, over: Uint8Array): Uint8Array {
  return hmac(suite.hash, keys.signing, over).subarray(0, suite.codeBytes);
}

function isSignatureRight(protection: IpmiProtection, { body, trailer }: RmcpPlusPacket): boolean {
  const split = trailer.length - protection.suite.codeBytes;
  if (split < TRAILER_BYTES) return false;
  const signed = concat(body, trailer.subarray(0, split));
  return isEqualConstantTime(sign(protection, signed), trailer.subarray(split));
}

/**
 * Returns the IV followed by the ciphertext. The message is padded to whole blocks with the bytes 1, 2, 3, … and the
 * pad length.
 */
function encrypt({ sealing }: IpmiSessionKeys, { payload, iv }: Sealed): Uint8Array {
  const padBytes = -(payload.length + 1) & (BLOCK - 1);
  const pad = Uint8Array.from({ length: padBytes }, (_, index) => index + 1);
  const plain = concat(payload, pad, ipmiBytes(padBytes));
  return concat(iv, aesEncrypt(sealing.subarray(0, BLOCK), iv, plain));
}

function decrypt({ sealing }: IpmiSessionKeys, payload: Uint8Array): Uint8Array | undefined {
  if (payload.length < 2 * BLOCK || payload.length % BLOCK !== 0) return undefined;
  const iv = payload.subarray(0, BLOCK);
  const plain = aesDecrypt(sealing.subarray(0, BLOCK), iv, payload.subarray(BLOCK));
  const padBytes = readByte(plain, plain.length - 1);
  const end = plain.length - 1 - padBytes;
  if (padBytes >= BLOCK || end < 0) return undefined;
  const pad = plain.subarray(end, -1);
  return pad.every((value, index) => value === index + 1) ? plain.subarray(0, end) : undefined;
}
