/** The part of Protocol Buffers that etcd's maintenance calls use: integers and byte strings. */

/** Each function takes a field number. An absent field is zero or empty. */
export type Fields = {
  readonly integer: (field: number) => bigint;
  readonly bytes: (field: number) => Buffer;
  readonly repeated: (field: number) => readonly Buffer[];
};

const INTEGER = 0n;
const BYTES = 2n;

/** Encodes a message whose fields are numbered from 1. */
export function encodeIntegers(...values: readonly bigint[]): Buffer {
  return Buffer.from(values.flatMap((value, index) => [(index + 1) << 3, ...encodeInteger(value)]));
}

/** Throws if the message is damaged. */
export function decodeFields(message: Buffer): Fields {
  const integers = new Map<number, bigint>();
  const strings = new Map<number, readonly Buffer[]>();
  const repeated = (field: number): readonly Buffer[] => strings.get(field) ?? [];
  let offset = 0;
  const next = (): bigint => {
    const byte = BigInt(message.readUInt8(offset++));
    return byte < 128n ? byte : byte - 128n + (next() << 7n);
  };
  while (offset < message.length) {
    const [tag, value] = [next(), next()];
    const [field, type] = [Number(tag >> 3n), tag & 7n];
    if (type === INTEGER) integers.set(field, value);
    else if (type === BYTES) {
      strings.set(field, [...repeated(field), message.subarray(offset, offset + Number(value))]);
      offset += Number(value);
    } else throw new Error(`field ${field} of etcd's response has an unsupported type`);
  }
  return {
    integer: (field) => integers.get(field) ?? 0n,
    bytes: (field) => repeated(field)[0] ?? Buffer.alloc(0),
    repeated,
  };
}

function encodeInteger(value: bigint): readonly number[] {
  return value < 128n
    ? [Number(value)]
    : [Number(value & 127n) + 128, ...encodeInteger(value >> 7n)];
}
