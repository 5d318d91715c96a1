/** Encodes and decodes RMCP and session headers (IPMI v2.0 §13.6). The payload is treated as opaque. */
import {
  readByte,
  ipmiBytes,
  concat,
  encodeUint16,
  encodeUint32,
  readUint16,
  readUint32,
} from './bytes.ts';

/** Payload type numbers (table 13-16). */
export const IPMI_PAYLOAD_TYPE = {
  message: 0x00,
  openRequest: 0x10,
  openResponse: 0x11,
  rakp1: 0x12,
  rakp2: 0x13,
  rakp3: 0x14,
  rakp4: 0x15,
} as const;

/** A packet in IPMI 1.5 format, which every IPMI version uses outside a session. */
export type Ipmi15Packet = {
  readonly kind: 'plain';
  /** The authentication type: 0 for none, 2 for MD5, or 4 for password. */
  readonly authType: number;
  readonly sequence: number;
  readonly sessionId: number;
  /** The authentication code: 16 bytes, or empty. */
  readonly authCode: Uint8Array;
  readonly payload: Uint8Array;
};

export type RmcpPlusPacket = {
  readonly kind: 'plus';
  readonly payloadType: number;
  readonly isSealed: boolean;
  readonly isSigned: boolean;
  readonly sessionId: number;
  readonly sequence: number;
  readonly payload: Uint8Array;
  /**
   * The bytes from the authentication type to the end of the payload. The signature covers these and the start of the
   * trailer.
   */
  readonly body: Uint8Array;
  /** The integrity pad, pad length, next header and authentication code. */
  readonly trailer: Uint8Array;
};

export type IpmiPacket = Ipmi15Packet | RmcpPlusPacket;

/** An ASF presence ping, which checks whether a host supports RMCP. */
type Ping = { readonly kind: 'ping'; readonly tag: number };

const RMCP_VERSION = 6;
const NO_ACKNOWLEDGE = 0xff;
const CLASS_ASF = 6;
const CLASS_IPMI = 7;
const RMCP_BYTES = 4;
const AUTH_TYPE_PLUS = 6;
const PLUS_HEADER_BYTES = 12;
const PLAIN_HEADER_BYTES = 10;
const AUTH_CODE_BYTES = 16;
const TYPE_MASK = 0x3f;
const SIGNED = 0x40;
const SEALED = 0x80;
const OEM_EXPLICIT = 0x02;
const ASF_IANA = ipmiBytes(0, 0, 0x11, 0xbe);
const ASF_PING = 0x80;
const ASF_PONG = 0x40;

const RMCP = ipmiBytes(RMCP_VERSION, 0, NO_ACKNOWLEDGE, CLASS_IPMI);

/** Decodes a datagram. Returns undefined if it is not a valid IPMI datagram or its length fields are inconsistent. */
export function decodeIpmiPacket(datagram: Uint8Array): IpmiPacket | Ping | undefined {
  if (datagram.length < RMCP_BYTES + 2 || datagram[0] !== RMCP_VERSION) return undefined;
  const body = datagram.subarray(RMCP_BYTES);
  if (datagram[3] === CLASS_ASF) return decodePing(body);
  if (datagram[3] !== CLASS_IPMI) return undefined;
  return body[0] === AUTH_TYPE_PLUS ? decodePlus(body) : decodePlain(body);
}

/** Encodes the header and the payload. For a signed packet, the caller appends the trailer. */
export function encodeRmcpPlusPacket(
  packet: Pick<RmcpPlusPacket, 'payloadType' | 'sessionId' | 'sequence' | 'payload'> & {
    readonly isSigned?: boolean;
    readonly isSealed?: boolean;
  },
): Uint8Array {
  const marks = (packet.isSigned === true ? SIGNED : 0) | (packet.isSealed === true ? SEALED : 0);
  return concat(
    RMCP,
    ipmiBytes(AUTH_TYPE_PLUS, packet.payloadType | marks),
    encodeUint32(packet.sessionId),
    encodeUint32(packet.sequence),
    encodeUint16(packet.payload.length),
    packet.payload,
  );
}

/** Returns the bytes that the signature covers: everything after the RMCP header. */
export function signedPart(datagram: Uint8Array): Uint8Array {
  return datagram.subarray(RMCP_BYTES);
}

/** Encodes a sessionless IPMI 1.5 packet. */
export function encodeIpmi15Packet(payload: Uint8Array): Uint8Array {
  return concat(RMCP, new Uint8Array(PLAIN_HEADER_BYTES - 1), ipmiBytes(payload.length), payload);
}

/** Encodes an ASF presence pong that advertises IPMI support. */
export function encodeRmcpPong(tag: number): Uint8Array {
  return concat(
    ipmiBytes(RMCP_VERSION, 0, NO_ACKNOWLEDGE, CLASS_ASF),
    ASF_IANA,
    ipmiBytes(ASF_PONG, tag, 0, 16),
    ASF_IANA,
    ipmiBytes(0, 0, 0, 0, 0x81, 0, 0, 0, 0, 0, 0, 0),
  );
}

function decodePing(body: Uint8Array): Ping | undefined {
  if (body.length < 8 || !ASF_IANA.every((each, at) => body[at] === each)) return undefined;
  return body[4] === ASF_PING ? { kind: 'ping', tag: readByte(body, 5) } : undefined;
}

function decodePlus(body: Uint8Array): RmcpPlusPacket | undefined {
  const type = readByte(body, 1);
  const payloadType = type & TYPE_MASK;
  // OEM payloads have a longer header and are not supported.
  if (body.length < PLUS_HEADER_BYTES || payloadType === OEM_EXPLICIT) return undefined;
  const end = PLUS_HEADER_BYTES + readUint16(body, 10);
  if (end > body.length) return undefined;
  return {
    kind: 'plus',
    payloadType,
    isSealed: (type & SEALED) !== 0,
    isSigned: (type & SIGNED) !== 0,
    sessionId: readUint32(body, 2),
    sequence: readUint32(body, 6),
    payload: body.subarray(PLUS_HEADER_BYTES, end),
    body: body.subarray(0, end),
    trailer: body.subarray(end),
  };
}

function decodePlain(body: Uint8Array): Ipmi15Packet | undefined {
  const authType = readByte(body, 0);
  const codeBytes = authType === 0 ? 0 : AUTH_CODE_BYTES;
  const start = PLAIN_HEADER_BYTES + codeBytes;
  if (body.length < start) return undefined;
  const end = start + readByte(body, start - 1);
  if (end > body.length) return undefined;
  return {
    kind: 'plain',
    authType,
    sequence: readUint32(body, 1),
    sessionId: readUint32(body, 5),
    authCode: body.subarray(9, 9 + codeBytes),
    payload: body.subarray(start, end),
  };
}
