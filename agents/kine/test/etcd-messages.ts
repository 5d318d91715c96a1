/** Protocol Buffers encoding of the etcd messages that Kubernetes needs to read and create keys. */

export type EtcdKeyValue = { readonly key: string; readonly value: string };

/** Maps each field number to all of its values. */
type Fields = ReadonlyMap<number, readonly (number | Buffer)[]>;

const VARINT = 0;
const FIXED64 = 1;
const BYTES = 2;

/** Requests the keys from `key` up to `rangeEnd`, or only `key` if `rangeEnd` is omitted. */
export function encodeRangeRequest(key: string, rangeEnd = ''): Buffer {
  return Buffer.concat([bytesField(1, key), bytesField(2, rangeEnd)]);
}

export function decodeRangeRequest(message: Buffer): { key: string; rangeEnd: string } {
  const fields = decodeFields(message);
  return { key: textOf(fields, 1), rangeEnd: textOf(fields, 2) };
}

export function encodeRangeResponse(found: readonly EtcdKeyValue[]): Buffer {
  const pairs = found.map(({ key, value }) =>
    bytesField(2, Buffer.concat([bytesField(1, key), bytesField(5, value)])),
  );
  return Buffer.concat([...pairs, numberField(4, found.length)]);
}

export function decodeRangeResponse(message: Buffer): readonly EtcdKeyValue[] {
  return messagesOf(decodeFields(message), 2).map((pair) => ({
    key: textOf(pair, 1),
    value: textOf(pair, 5),
  }));
}

/**
 * Encodes the transaction with which Kubernetes creates an object: write the key only if it has never been modified.
 */
export function encodeCreateRequest({ key, value }: EtcdKeyValue): Buffer {
  const neverModified = Buffer.concat([numberField(2, 2), bytesField(3, key), numberField(6, 0)]);
  const put = bytesField(2, Buffer.concat([bytesField(1, key), bytesField(2, value)]));
  return Buffer.concat([bytesField(1, neverModified), bytesField(2, put)]);
}

/** Returns the key and value, or undefined if the transaction is not a create request. */
export function decodeCreateRequest(message: Buffer): EtcdKeyValue | undefined {
  const fields = decodeFields(message);
  const [operation] = messagesOf(fields, 2);
  const [put] = operation === undefined ? [] : messagesOf(operation, 2);
  if (put === undefined || messagesOf(fields, 1).length !== 1) return undefined;
  return { key: textOf(put, 1), value: textOf(put, 2) };
}

export function encodeCreateResponse(isCreated: boolean): Buffer {
  return numberField(2, isCreated ? 1 : 0);
}

export function decodeCreateResponse(message: Buffer): boolean {
  return decodeFields(message).get(2)?.[0] === 1;
}

/** Unlike an empty bytes field, a zero is always encoded, because comparisons need it. */
function numberField(field: number, value: number): Buffer {
  return Buffer.concat([varint(field * 8 + VARINT), varint(value)]);
}

function bytesField(field: number, content: string | Buffer): Buffer {
  const bytes = Buffer.from(content);
  if (bytes.length === 0) return bytes;
  return Buffer.concat([varint(field * 8 + BYTES), varint(bytes.length), bytes]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let left = value;
  while (left > 127) {
    bytes.push((left % 128) + 128);
    left = Math.floor(left / 128);
  }
  return Buffer.from([...bytes, left]);
}

function decodeFields(message: Buffer): Fields {
  const fields = new Map<number, (number | Buffer)[]>();
  let at = 0;
  const readVarint = (): number => {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = message[at] ?? 0;
      at += 1;
      value += (byte % 128) * factor;
      if (byte < 128) return value;
    }
  };
  const readValue = (type: number): number | Buffer => {
    if (type === VARINT) return readVarint();
    const length = type === BYTES ? readVarint() : type === FIXED64 ? 8 : 4;
    at += length;
    return message.subarray(at - length, at);
  };
  while (at < message.length) {
    const tag = readVarint();
    const field = Math.floor(tag / 8);
    fields.set(field, [...(fields.get(field) ?? []), readValue(tag % 8)]);
  }
  return fields;
}

function textOf(fields: Fields, field: number): string {
  return String(fields.get(field)?.at(-1) ?? '');
}

function messagesOf(fields: Fields, field: number): readonly Fields[] {
  return (fields.get(field) ?? []).flatMap((value) =>
    typeof value === 'number' ? [] : [decodeFields(value)],
  );
}
