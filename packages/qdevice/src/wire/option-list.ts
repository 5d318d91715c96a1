/** Encodes and decodes a sequence of type-length-value options (T7.1). */
import { assert, concatBytes } from '@holdfast/base';

const HEADER_BYTES = 4;

type RawOption = { readonly type: number; readonly value: Uint8Array };

export function writeOption(type: number, value: Uint8Array): Uint8Array {
  assert(value.length <= 0xffff, 'an option is shorter than 64 KiB');
  const header = Uint8Array.of(type >> 8, type & 0xff, value.length >> 8, value.length & 0xff);
  return concatBytes(header, value);
}

/** Splits bytes into options. If the last option is truncated, it is omitted and `isWhole` is false. */
export function splitOptions(bytes: Uint8Array): {
  readonly isWhole: boolean;
  readonly options: readonly RawOption[];
} {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const options: RawOption[] = [];
  let at = 0;
  while (at < bytes.length) {
    const start = at + HEADER_BYTES;
    if (start > bytes.length) return { isWhole: false, options };
    const end = start + view.getUint16(at + 2);
    if (end > bytes.length) return { isWhole: false, options };
    options.push({ type: view.getUint16(at), value: bytes.subarray(start, end) });
    at = end;
  }
  return { isWhole: true, options };
}
