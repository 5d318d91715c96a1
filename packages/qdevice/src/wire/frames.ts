/** Splits a byte stream into messages, buffering at most one message. */
import { assert } from '@holdfast/base';
import { HEADER_BYTES } from './codec.ts';

export type QdeviceFrame =
  | { readonly kind: 'message'; readonly type: number; readonly body: Uint8Array }
  /** A message that exceeds the size limit. Its bytes are skipped. */
  | { readonly kind: 'too-long'; readonly type: number; readonly length: number };

/** The partially received next message. */
export type QdeviceFrameReader = {
  readonly maxBytes: number;
  readonly header: Uint8Array;
  headerBytes: number;
  /** Undefined until the header is complete. */
  body: Uint8Array | undefined;
  bodyBytes: number;
  /** Number of bytes of an oversized message that remain to be skipped. */
  skipBytes: number;
};

/** Creates a reader. `maxBytes` limits the message body, excluding the header. */
export function makeQdeviceFrameReader(maxBytes: number): QdeviceFrameReader {
  return {
    maxBytes,
    header: new Uint8Array(HEADER_BYTES),
    headerBytes: 0,
    body: undefined,
    bodyBytes: 0,
    skipBytes: 0,
  };
}

/** Consumes `chunk` and returns all messages that it completes. */
export function readQdeviceFrames(
  reader: QdeviceFrameReader,
  chunk: Uint8Array,
): readonly QdeviceFrame[] {
  const frames: QdeviceFrame[] = [];
  for (let rest = chunk; rest.length > 0;) {
    const step = readQdeviceFrame(reader, rest);
    if (step.frame) frames.push(step.frame);
    rest = step.rest;
  }
  return frames;
}

/**
 * Returns the first message that `chunk` completes and the remaining bytes, which may be the start of a TLS
 * handshake.
 */
export function readQdeviceFrame(
  reader: QdeviceFrameReader,
  chunk: Uint8Array,
): { readonly frame: QdeviceFrame | undefined; readonly rest: Uint8Array } {
  const skipped = Math.min(reader.skipBytes, chunk.length);
  reader.skipBytes -= skipped;
  let rest = chunk.subarray(skipped);
  while (rest.length > 0) {
    rest = reader.body === undefined ? takeHeader(reader, rest) : takeBody(reader, rest);
    const frame = completeFrame(reader);
    if (frame) return { frame, rest };
  }
  return { frame: undefined, rest };
}

function takeHeader(reader: QdeviceFrameReader, bytes: Uint8Array): Uint8Array {
  const part = bytes.subarray(0, HEADER_BYTES - reader.headerBytes);
  reader.header.set(part, reader.headerBytes);
  reader.headerBytes += part.length;
  return bytes.subarray(part.length);
}

function takeBody(reader: QdeviceFrameReader, bytes: Uint8Array): Uint8Array {
  const { body } = reader;
  assert(body !== undefined, 'the header has been read');
  const part = bytes.subarray(0, body.length - reader.bodyBytes);
  body.set(part, reader.bodyBytes);
  reader.bodyBytes += part.length;
  return bytes.subarray(part.length);
}

function completeFrame(reader: QdeviceFrameReader): QdeviceFrame | undefined {
  if (reader.headerBytes < HEADER_BYTES) return undefined;
  const view = new DataView(reader.header.buffer);
  const type = view.getUint16(0);
  const length = view.getUint32(2);
  if (length > reader.maxBytes) {
    reader.headerBytes = 0;
    reader.skipBytes = length;
    return { kind: 'too-long', type, length };
  }
  reader.body ??= new Uint8Array(length);
  if (reader.bodyBytes < length) return undefined;
  const { body } = reader;
  reader.headerBytes = 0;
  reader.bodyBytes = 0;
  reader.body = undefined;
  return { kind: 'message', type, body };
}
