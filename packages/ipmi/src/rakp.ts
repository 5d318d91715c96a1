/** Encodes and decodes the session handshake messages for both the console and the BMC (IPMI v2.0 §13.17 to §13.24). */
import { readByte, ipmiBytes, concat, encodeUint32, readUint32 } from './bytes.ts';
import type { CipherSuiteAlgorithms } from './suites.ts';

/** Status codes of RMCP+ and RAKP messages (table 13-15). */
export const RMCP_STATUS = {
  done: 0x00,
  noResources: 0x01,
  unknownSession: 0x02,
  badAuthentication: 0x04,
  badIntegrity: 0x05,
  inactiveSession: 0x08,
  badRole: 0x09,
  roleNotAllowed: 0x0a,
  noResourcesForRole: 0x0b,
  badNameLength: 0x0c,
  unknownName: 0x0d,
  badProof: 0x0f,
  badConfidentiality: 0x10,
  noSuchSuite: 0x11,
  badParameter: 0x12,
} as const;

export type OpenRequest = {
  readonly tag: number;
  /** The requested privilege level. 0 requests the highest level that the algorithms allow. */
  readonly privilege: number;
  readonly consoleId: number;
  readonly algorithms: CipherSuiteAlgorithms;
};

/** The header of every handshake response. If the status is not `done`, the response may end after the header. */
export type RakpAnswerHeader = {
  readonly tag: number;
  readonly status: number;
  readonly consoleId: number;
};

export type OpenResponse = RakpAnswerHeader & {
  readonly privilege: number;
  readonly managedId: number;
  readonly algorithms: CipherSuiteAlgorithms;
};

export type Rakp1 = {
  readonly tag: number;
  readonly managedId: number;
  /** 16 bytes. */
  readonly consoleRandom: Uint8Array;
  /** The requested privilege level, with bit 0x10 set if the user is looked up by name only. */
  readonly role: number;
  readonly username: Uint8Array;
};

export type Rakp2 = RakpAnswerHeader & {
  readonly managedRandom: Uint8Array;
  readonly guid: Uint8Array;
  readonly code: Uint8Array;
};

export type Rakp3 = {
  readonly tag: number;
  readonly status: number;
  readonly managedId: number;
  readonly code: Uint8Array;
};

export type Rakp4 = RakpAnswerHeader & { readonly code: Uint8Array };

/** A handshake response: either the complete message or an error status. */
export type RakpAnswer<Whole> =
  | { readonly kind: 'done'; readonly answer: Whole }
  | { readonly kind: 'refused'; readonly tag: number; readonly status: number };

export const USERNAME_BYTES_MAX = 16;
export const RANDOM_BYTES = 16;
const OPEN_REQUEST_BYTES = 32;
const OPEN_RESPONSE_BYTES = 36;
const ALGORITHM_BYTES = 8;

export function encodeOpenRequest(open: OpenRequest): Uint8Array {
  return concat(
    ipmiBytes(open.tag, open.privilege, 0, 0),
    encodeUint32(open.consoleId),
    encodeAlgorithms(open.algorithms),
  );
}

export function decodeOpenRequest(payload: Uint8Array): OpenRequest | undefined {
  if (payload.length < OPEN_REQUEST_BYTES) return undefined;
  return {
    tag: readByte(payload, 0),
    privilege: readByte(payload, 1),
    consoleId: readUint32(payload, 4),
    algorithms: decodeAlgorithms(payload, 8),
  };
}

export function encodeOpenResponse(open: OpenResponse): Uint8Array {
  return concat(
    ipmiBytes(open.tag, open.status, open.privilege, 0),
    encodeUint32(open.consoleId),
    encodeUint32(open.managedId),
    encodeAlgorithms(open.algorithms),
  );
}

export function decodeOpenResponse(payload: Uint8Array): RakpAnswer<OpenResponse> | undefined {
  return answered(payload, OPEN_RESPONSE_BYTES, (answer) => ({
    ...answer,
    privilege: readByte(payload, 2),
    managedId: readUint32(payload, 8),
    algorithms: decodeAlgorithms(payload, 12),
  }));
}

/** Encodes an error response, which consists of the header only. */
export function encodeRakpRefusal({ tag, status, consoleId }: RakpAnswerHeader): Uint8Array {
  return concat(ipmiBytes(tag, status, 0, 0), encodeUint32(consoleId));
}

export function encodeRakp1(rakp: Rakp1): Uint8Array {
  return concat(
    ipmiBytes(rakp.tag, 0, 0, 0),
    encodeUint32(rakp.managedId),
    rakp.consoleRandom,
    ipmiBytes(rakp.role, 0, 0, rakp.username.length),
    rakp.username,
  );
}

/** Decodes RAKP message 1. Returns undefined if the payload is shorter than its user name length field requires. */
export function decodeRakp1(payload: Uint8Array): Rakp1 | undefined {
  const nameBytes = readByte(payload, 27);
  if (payload.length < 28 + nameBytes) return undefined;
  return {
    tag: readByte(payload, 0),
    managedId: readUint32(payload, 4),
    consoleRandom: payload.subarray(8, 24),
    role: readByte(payload, 24),
    username: payload.subarray(28, 28 + nameBytes),
  };
}

export function encodeRakp2(rakp: Rakp2): Uint8Array {
  return concat(encodeRakpRefusal(rakp), rakp.managedRandom, rakp.guid, rakp.code);
}

export function decodeRakp2(payload: Uint8Array): RakpAnswer<Rakp2> | undefined {
  return answered(payload, 40, (answer) => ({
    ...answer,
    managedRandom: payload.subarray(8, 24),
    guid: payload.subarray(24, 40),
    code: payload.subarray(40),
  }));
}

export function encodeRakp3(rakp: Rakp3): Uint8Array {
  return concat(ipmiBytes(rakp.tag, rakp.status, 0, 0), encodeUint32(rakp.managedId), rakp.code);
}

export function decodeRakp3(payload: Uint8Array): Rakp3 | undefined {
  if (payload.length < 8) return undefined;
  return {
    tag: readByte(payload, 0),
    status: readByte(payload, 1),
    managedId: readUint32(payload, 4),
    code: payload.subarray(8),
  };
}

export function encodeRakp4(rakp: Rakp4): Uint8Array {
  return concat(encodeRakpRefusal(rakp), rakp.code);
}

export function decodeRakp4(payload: Uint8Array): RakpAnswer<Rakp4> | undefined {
  return answered(payload, 8, (answer) => ({ ...answer, code: payload.subarray(8) }));
}

/**
 * Decodes a handshake response. Real BMCs truncate error responses after the status, so two bytes are enough for an
 * error.
 */
function answered<Whole>(
  payload: Uint8Array,
  wholeBytes: number,
  read: (answer: RakpAnswerHeader) => Whole,
): RakpAnswer<Whole> | undefined {
  if (payload.length < 2) return undefined;
  const tag = readByte(payload, 0);
  const status = readByte(payload, 1);
  if (status !== RMCP_STATUS.done) return { kind: 'refused', tag, status };
  if (payload.length < wholeBytes) return undefined;
  return { kind: 'done', answer: read({ tag, status, consoleId: readUint32(payload, 4) }) };
}

/** Encodes three 8-byte records. In each, the fourth byte is the length and the fifth is the algorithm. */
function encodeAlgorithms(algorithms: CipherSuiteAlgorithms): Uint8Array {
  const { authentication, integrity, confidentiality } = algorithms;
  const record = (kind: number, algorithm: number): Uint8Array =>
    ipmiBytes(kind, 0, 0, ALGORITHM_BYTES, algorithm, 0, 0, 0);
  return concat(record(0, authentication), record(1, integrity), record(2, confidentiality));
}

function decodeAlgorithms(payload: Uint8Array, at: number): CipherSuiteAlgorithms {
  const algorithm = (index: number): number =>
    readByte(payload, at + index * ALGORITHM_BYTES + 4) & 0x3f;
  return {
    authentication: algorithm(0),
    integrity: algorithm(1),
    confidentiality: algorithm(2),
  };
}
