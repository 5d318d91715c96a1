/** IPMI messages over LAN (IPMI v2.0 §13.8): requests and responses with two checksums. */
import { readByte, ipmiBytes, checksum, concat } from './bytes.ts';

/** The content of a request. `netFn` is even. */
export type IpmiCommand = {
  readonly netFn: number;
  readonly command: number;
  readonly data: Uint8Array;
};

export type IpmiRequest = IpmiCommand & {
  /** The sequence number, 0 to 63, which the response repeats. */
  readonly sequence: number;
  /** The requester's address and logical unit, to which the response is sent. */
  readonly from: number;
  readonly fromUnit: number;
};

export type IpmiResponse = {
  readonly netFn: number;
  readonly command: number;
  readonly sequence: number;
  /** The completion code; 0 means success. */
  readonly completion: number;
  readonly data: Uint8Array;
};

export const NET_FN = { chassis: 0x00, application: 0x06 } as const;

/** The command numbers (appendix G), each with its network function. */
export const IPMI_COMMAND = {
  chassisStatus: { netFn: NET_FN.chassis, command: 0x01 },
  chassisControl: { netFn: NET_FN.chassis, command: 0x02 },
  deviceId: { netFn: NET_FN.application, command: 0x01 },
  authCapabilities: { netFn: NET_FN.application, command: 0x38 },
  setPrivilege: { netFn: NET_FN.application, command: 0x3b },
  closeSession: { netFn: NET_FN.application, command: 0x3c },
  channelCipherSuites: { netFn: NET_FN.application, command: 0x54 },
} as const;

/** Completion codes (table 5-2, and those of Set Session Privilege Level). */
export const COMPLETION_CODE = {
  done: 0x00,
  levelNotAvailable: 0x80,
  levelAboveLimit: 0x81,
  busy: 0xc0,
  invalidCommand: 0xc1,
  timeout: 0xc3,
  outOfSpace: 0xc4,
  badLength: 0xc7,
  badField: 0xcc,
  notProvided: 0xce,
  duplicate: 0xcf,
  updatingRecords: 0xd0,
  updatingFirmware: 0xd1,
  starting: 0xd2,
  insufficientPrivilege: 0xd4,
  notInThisState: 0xd5,
  unspecified: 0xff,
} as const;

const BMC = 0x20;
const CONSOLE = 0x81;
const HEAD_BYTES = 3;
const REQUEST_BYTES_MIN = 7;
const RESPONSE_BYTES_MIN = 8;

export function encodeRequest(request: IpmiCommand & { readonly sequence: number }): Uint8Array {
  return framed(
    ipmiBytes(BMC, request.netFn << 2),
    concat(ipmiBytes(CONSOLE, request.sequence << 2, request.command), request.data),
  );
}

export function encodeIpmiResponse(
  request: IpmiRequest,
  completion: number,
  data: Uint8Array = new Uint8Array(),
): Uint8Array {
  return framed(
    ipmiBytes(request.from, ((request.netFn | 1) << 2) | request.fromUnit),
    concat(ipmiBytes(BMC, request.sequence << 2, request.command, completion), data),
  );
}

/**
 * Returns the response, or undefined if the payload is not a response or a checksum is wrong. If `isProven` is set, a
 * signature over the whole payload has been verified, so the checksums are skipped: they add nothing, and some BMCs
 * (Supermicro X9) send wrong ones.
 */
export function decodeResponse(payload: Uint8Array, isProven = false): IpmiResponse | undefined {
  const netFn = readByte(payload, 1) >> 2;
  if (payload.length < RESPONSE_BYTES_MIN || (netFn & 1) === 0) return undefined;
  if (!isProven && !isWhole(payload)) return undefined;
  return {
    netFn,
    sequence: readByte(payload, 4) >> 2,
    command: readByte(payload, 5),
    completion: readByte(payload, 6),
    data: payload.subarray(7, -1),
  };
}

/**
 * Returns the request, or undefined if the payload is not a request, is not addressed to the BMC itself, or has a
 * wrong checksum.
 */
export function decodeIpmiRequest(payload: Uint8Array): IpmiRequest | undefined {
  const netFn = readByte(payload, 1) >> 2;
  if (payload.length < REQUEST_BYTES_MIN || (netFn & 1) === 1 || !isWhole(payload))
    return undefined;
  if (payload[0] !== BMC) return undefined;
  const unit = readByte(payload, 4);
  return {
    netFn,
    from: readByte(payload, 3),
    fromUnit: unit & 3,
    sequence: unit >> 2,
    command: readByte(payload, 5),
    data: payload.subarray(6, -1),
  };
}

function framed(head: Uint8Array, rest: Uint8Array): Uint8Array {
  return concat(head, ipmiBytes(checksum(head)), rest, ipmiBytes(checksum(rest)));
}

function isWhole(payload: Uint8Array): boolean {
  return (
    checksum(payload.subarray(0, HEAD_BYTES)) === 0 && checksum(payload.subarray(HEAD_BYTES)) === 0
  );
}
