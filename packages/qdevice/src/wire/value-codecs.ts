/** Encodes and decodes option values (T7.3). All numbers are big-endian. */
import { assert, concatBytes } from '@holdfast/base';
import { splitOptions, writeOption } from './option-list.ts';
import {
  NODE_STATE_CODES,
  ALGORITHM_CODES,
  type QdeviceAlgorithm,
  type QdeviceNodeInfo,
  type QdeviceRingId,
  type QdeviceTieBreaker,
} from './values.ts';

/** A codec for one value type. `read` returns undefined for an invalid value. */
export type ValueCodec<Value> = {
  readonly write: (value: Value) => Uint8Array;
  readonly read: (bytes: Uint8Array) => Value | undefined;
};

function unsigned(bytes: 1 | 2 | 4): ValueCodec<number> {
  return {
    write: (value) => {
      assert(Number.isInteger(value), 'an option value is an integer');
      assert(value >= 0, 'an option value is not negative');
      assert(value < 2 ** (8 * bytes), 'a number fits its option');
      const out = new Uint8Array(bytes);
      for (let at = bytes - 1, rest = value; at >= 0; at--, rest = Math.floor(rest / 256)) {
        out[at] = rest % 256;
      }
      return out;
    },
    read: (value) =>
      value.length === bytes ? value.reduce((sum, byte) => sum * 256 + byte, 0) : undefined,
  };
}

const u8 = unsigned(1);
export const u16 = unsigned(2);
export const u32 = unsigned(4);

export const u64: ValueCodec<bigint> = {
  write: (value) => {
    const out = new Uint8Array(8);
    new DataView(out.buffer).setBigUint64(0, value);
    return out;
  },
  read: (value) =>
    value.length === 8
      ? new DataView(value.buffer, value.byteOffset, 8).getBigUint64(0)
      : undefined,
};

export const flag: ValueCodec<boolean> = {
  write: (value) => u8.write(value ? 1 : 0),
  read: (bytes) => {
    const value = u8.read(bytes);
    return value === 0 || value === 1 ? value === 1 : undefined;
  },
};

export const text: ValueCodec<string> = {
  write: (value) => new TextEncoder().encode(value),
  read: (bytes) => {
    try {
      return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    } catch {
      return undefined;
    }
  },
};

export function word<Word extends string>(codes: Readonly<Record<Word, number>>): ValueCodec<Word> {
  const words = Object.keys(codes) as Word[];
  return {
    write: (value) => u8.write(codes[value]),
    read: (bytes) => {
      const code = u8.read(bytes);
      return words.find((each) => codes[each] === code);
    },
  };
}

export const numbers: ValueCodec<readonly number[]> = {
  write: (values) => concatBytes(...values.map((value) => u16.write(value))),
  read: (bytes) =>
    bytes.length % 2 === 0
      ? Array.from({ length: bytes.length / 2 }, (_, at) => {
          return (bytes[2 * at] ?? 0) * 256 + (bytes[2 * at + 1] ?? 0);
        })
      : undefined,
};

function algorithmOf(code: number): QdeviceAlgorithm {
  const names = Object.keys(ALGORITHM_CODES) as QdeviceAlgorithm[];
  return names.find((name) => ALGORITHM_CODES[name] === code) ?? 'unknown';
}

export const algorithm: ValueCodec<QdeviceAlgorithm> = {
  write: (value) => u16.write(ALGORITHM_CODES[value]),
  read: (bytes) => {
    const code = u16.read(bytes);
    return code === undefined ? undefined : algorithmOf(code);
  },
};

export const algorithms: ValueCodec<readonly QdeviceAlgorithm[]> = {
  write: (values) => numbers.write(values.map((value) => ALGORITHM_CODES[value])),
  read: (bytes) => numbers.read(bytes)?.map(algorithmOf),
};

/**
 * The ring ID codec. It rejects a sequence number that is not a safe integer, because two different rings could then
 * compare as equal.
 */
export const ringId: ValueCodec<QdeviceRingId> = {
  write: ({ nodeId, seq }) => concatBytes(u32.write(nodeId), u64.write(BigInt(seq))),
  read: (bytes) => {
    const nodeId = u32.read(bytes.subarray(0, 4));
    const seq = Number(u64.read(bytes.subarray(4)));
    return nodeId === undefined || !Number.isSafeInteger(seq) ? undefined : { nodeId, seq };
  },
};

export const tieBreaker: ValueCodec<QdeviceTieBreaker> = {
  write: (value) => {
    const mode = { lowest: 1, highest: 2, node: 3 }[value.mode];
    return concatBytes(u8.write(mode), u32.write(value.mode === 'node' ? value.nodeId : 0));
  },
  read: (bytes) => {
    const nodeId = u32.read(bytes.subarray(1));
    if (nodeId === undefined) return undefined;
    if (bytes[0] === 1) return { mode: 'lowest' };
    if (bytes[0] === 2) return { mode: 'highest' };
    return bytes[0] === 3 ? { mode: 'node', nodeId } : undefined;
  },
};

const nodeState = word(NODE_STATE_CODES);

export const nodeInfo: ValueCodec<QdeviceNodeInfo> = {
  write: ({ nodeId, dataCenterId, state }) =>
    concatBytes(
      writeOption(9, u32.write(nodeId)),
      ...(dataCenterId === undefined ? [] : [writeOption(15, u32.write(dataCenterId))]),
      ...(state === undefined ? [] : [writeOption(16, nodeState.write(state))]),
    ),
  read: (bytes) => {
    const { isWhole, options } = splitOptions(bytes);
    if (!isWhole) return undefined;
    const values = new Map(options.map(({ type, value }) => [type, value]));
    const nodeId = u32.read(values.get(9) ?? new Uint8Array());
    const centre = values.get(15);
    const state = values.get(16);
    if (nodeId === undefined) return undefined;
    const dataCenterId = centre && u32.read(centre);
    const stateWord = state && nodeState.read(state);
    if (centre && dataCenterId === undefined) return undefined;
    if (state && stateWord === undefined) return undefined;
    return {
      nodeId,
      ...(dataCenterId === undefined ? {} : { dataCenterId }),
      ...(stateWord === undefined ? {} : { state: stateWord }),
    };
  },
};
