/** Encodes and decodes process group messages, which are carried as ring payloads. Malformed input yields undefined. */
import type { NodeId } from '@holdfast/base';
import {
  getTotemUint32,
  getTotemUint8,
  getTotemRing,
  putTotemUint16,
  putTotemUint32,
  putTotemUint8,
  putTotemRing,
  type WireReader,
  wireReader,
  type WireWriter,
  wireWriter,
} from './fields.ts';
import type { RingId } from './ring-interface.ts';

/** Maximum length of a group name in UTF-8 bytes. */
export const CPG_NAME_BYTES_MAX = 128;
/** Maximum number of group memberships per node. */
export const MEMBERSHIPS_MAX = 1024;

/** A process in a group. The caller assigns the process number, which must be unique on its node. */
export type CpgMember = { readonly node: NodeId; readonly process: number };

export type CpgMembership = { readonly group: string; readonly process: number };

export type CpgMessage =
  | {
      readonly kind: 'sync';
      readonly ringId: RingId;
      readonly memberships: readonly CpgMembership[];
    }
  | { readonly kind: 'join' | 'leave'; readonly group: string; readonly process: number }
  | {
      readonly kind: 'message';
      readonly group: string;
      readonly process: number;
      readonly payload: Uint8Array;
    };

const KINDS: readonly CpgMessage['kind'][] = ['sync', 'join', 'leave', 'message'];

const utf8 = { encoder: new TextEncoder(), decoder: new TextDecoder() };

export function encodeCpgMessage(word: CpgMessage): Uint8Array {
  switch (word.kind) {
    case 'sync': {
      const names = word.memberships.map(({ group }) => utf8.encoder.encode(group));
      const to = start(word.kind, 12 + 2 + names.reduce((sum, { length }) => sum + 5 + length, 0));
      putTotemRing(to, word.ringId);
      putTotemUint16(to, names.length);
      names.forEach((name, at) => {
        putPlace(to, name, word.memberships[at]?.process ?? 0);
      });
      return to.bytes;
    }
    case 'join':
    case 'leave':
    case 'message': {
      const name = utf8.encoder.encode(word.group);
      const payload = word.kind === 'message' ? word.payload : new Uint8Array(0);
      const to = start(word.kind, 5 + name.length + payload.length);
      putPlace(to, name, word.process);
      to.bytes.set(payload, to.at);
      return to.bytes;
    }
  }
}

function start(kind: CpgMessage['kind'], bytes: number): WireWriter {
  const to = wireWriter(new Uint8Array(1 + bytes));
  putTotemUint8(to, KINDS.indexOf(kind));
  return to;
}

function putPlace(to: WireWriter, name: Uint8Array, process: number): void {
  putTotemUint32(to, process);
  putTotemUint8(to, name.length);
  to.bytes.set(name, to.at);
  to.at += name.length;
}

export function decodeCpgMessage(bytes: Uint8Array): CpgMessage | undefined {
  const from = wireReader(bytes);
  const kind = KINDS[getTotemUint8(from)];
  if (kind === undefined) return undefined;
  if (kind === 'sync') return getSync(from);
  const place = getPlace(from);
  if (place === undefined) return undefined;
  if (kind !== 'message') return { kind, ...place };
  return { kind, ...place, payload: bytes.subarray(from.at) };
}

function getSync(from: WireReader): CpgMessage | undefined {
  const ringId = getTotemRing(from);
  const count = getTotemUint8(from) * 256 + getTotemUint8(from);
  if (ringId === undefined || count > MEMBERSHIPS_MAX) return undefined;
  const memberships: CpgMembership[] = [];
  for (let index = 0; index < count; index += 1) {
    const place = getPlace(from);
    if (place === undefined) return undefined;
    memberships.push(place);
  }
  return { kind: 'sync', ringId, memberships };
}

function getPlace(from: WireReader): CpgMembership | undefined {
  const process = getTotemUint32(from);
  const length = getTotemUint8(from);
  if (from.isBad || length === 0 || from.at + length > from.bytes.length) return undefined;
  from.at += length;
  const group = utf8.decoder.decode(from.bytes.subarray(from.at - length, from.at));
  return { group, process };
}
