/** Encodes and decodes messages, which consist of a type, a length and options (T7.1). */
import { concatBytes, fail, ok, type Result } from '@holdfast/base';
import {
  MESSAGE_LAYOUTS,
  type QdeviceMessage,
  type QdeviceMessageKind,
  type QdeviceOptions,
} from './messages.ts';
import { readOptions, writeQdeviceOption } from './options.ts';
import { QDEVICE_ERROR } from './values.ts';

export const HEADER_BYTES = 6;

/** The reason why a message could not be decoded, with its kind and sequence number if they were readable. */
export type QdeviceDecodeFault = {
  readonly error: number;
  readonly kind?: QdeviceMessageKind;
  readonly seq?: number;
};

const KINDS = Object.keys(MESSAGE_LAYOUTS) as QdeviceMessageKind[];

const KINDS_BY_TYPE = new Map<number, QdeviceMessageKind>(
  KINDS.map((kind) => [MESSAGE_LAYOUTS[kind].type, kind]),
);

/** The type numbers of all supported messages, for `supportedMessages`. */
export const QDEVICE_MESSAGE_TYPES: readonly number[] = [...KINDS_BY_TYPE.keys()];

export function encodeQdeviceMessage(message: QdeviceMessage): Uint8Array {
  const layout = MESSAGE_LAYOUTS[message.kind];
  const body = concatBytes(...layout.options.map((name) => writeQdeviceOption(name, message)));
  const header = new Uint8Array(HEADER_BYTES);
  const view = new DataView(header.buffer);
  view.setUint16(0, layout.type);
  view.setUint32(2, body.length);
  return concatBytes(header, body);
}

/** Decodes the message body. `type` is the type number from the header. */
export function decodeQdeviceMessage(
  type: number,
  body: Uint8Array,
): Result<QdeviceMessage, QdeviceDecodeFault> {
  const kind = KINDS_BY_TYPE.get(type);
  if (kind === undefined) return fail({ error: QDEVICE_ERROR.unsupportedMessage });
  const { isWhole, found } = readOptions(body);
  const seq = found.seq === undefined ? {} : { seq: found.seq };
  if (!isWhole) return fail({ error: QDEVICE_ERROR.decoding, kind, ...seq });
  const options: readonly (keyof QdeviceOptions)[] = MESSAGE_LAYOUTS[kind].options;
  const optional: readonly (keyof QdeviceOptions)[] = MESSAGE_LAYOUTS[kind].optional;
  if (options.some((name) => found[name] === undefined && !optional.includes(name))) {
    return fail({ error: QDEVICE_ERROR.requiredOptionMissing, kind, ...seq });
  }
  const present = options.filter((name) => found[name] !== undefined);
  const message = Object.fromEntries(present.map((name) => [name, found[name]]));
  // The cast is safe because the message type is derived from the same layout.
  return ok({ kind, ...message } as unknown as QdeviceMessage);
}
