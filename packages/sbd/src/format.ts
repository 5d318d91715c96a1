/**
 * The layout of an SBD disk (docs/internals/spec/fencing-devices.md, 5.4, and what Debian's `sbd` writes): sector 0
 * is the header; slot i has its name in sector 1 + 2i and its mailbox in sector 2 + 2i. Numbers are
 * big-endian, times are whole seconds.
 */
import { fail, type Milliseconds, milliseconds, ok, type Result } from '@holdfast/base';

export const SLOTS_MAX = 255;

export type SbdHeader = {
  readonly version: number;
  readonly minor: number;
  readonly slots: number;
  readonly sectorBytes: number;
  readonly watchdogMs: Milliseconds;
  readonly allocateMs: Milliseconds;
  readonly loopMs: Milliseconds;
  readonly msgwaitMs: Milliseconds;
  /** The UUID, which is 16 bytes long. */
  readonly uuid: Uint8Array;
};

/** The message types, indexed by their byte value on disk. */
export const SBD_MESSAGES = ['clear', 'test', 'reset', 'off', 'exit', 'crashdump'] as const;
export type SbdMessage = (typeof SBD_MESSAGES)[number];

/** Returns true if the message makes the receiving node reset, power off or crash. */
export function isSbdFencingMessage(word: SbdMessage): boolean {
  return word === 'reset' || word === 'off' || word === 'crashdump';
}

export type SbdMail = { readonly word: SbdMessage; readonly from: string };

const MAGIC = 'SBD_SBD_';
const VERSION = 2;
const USED = 1;
/** Size of a name field, including the terminating zero. */
const NAME_BYTES = 64;
const UUID_AT = 33;

export function encodeHeader(header: SbdHeader): Uint8Array {
  const sector = new Uint8Array(header.sectorBytes);
  const view = new DataView(sector.buffer);
  sector.set(new TextEncoder().encode(MAGIC));
  sector[8] = header.version;
  sector[9] = header.slots;
  const times = [header.watchdogMs, header.allocateMs, header.loopMs, header.msgwaitMs];
  view.setUint32(12, header.sectorBytes);
  for (const [index, ms] of times.entries()) view.setUint32(16 + 4 * index, Math.round(ms / 1000));
  sector[32] = header.minor;
  sector.set(header.uuid, UUID_AT);
  return sector;
}

/** Decodes the header in a disk's first sector. An error is a clause that explains why the header is invalid. */
export function decodeHeader(sector: Uint8Array): Result<SbdHeader, string> {
  const view = new DataView(sector.buffer, sector.byteOffset, sector.byteLength);
  if (new TextDecoder('latin1').decode(sector.subarray(0, 8)) !== MAGIC)
    return fail('it has no SBD header; create one with holdfast sbd create');
  const version = sector[8] ?? 0;
  if (version !== VERSION)
    return fail(`its SBD header has version ${version}; only version ${VERSION} is supported`);
  const seconds = (at: number): Milliseconds => milliseconds(view.getUint32(at) * 1000);
  return ok({
    version,
    minor: sector[32] ?? 0,
    slots: sector[9] ?? 0,
    sectorBytes: view.getUint32(12),
    watchdogMs: seconds(16),
    allocateMs: seconds(20),
    loopMs: seconds(24),
    msgwaitMs: seconds(28),
    uuid: sector.slice(UUID_AT, UUID_AT + 16),
  });
}

/** Returns the sector that holds the name of slot `index`. The mailbox is in the next sector. */
export function slotSector(index: number): number {
  return 1 + 2 * index;
}

/** Returns an error message if the node name cannot be stored in a slot, otherwise undefined. */
export function slotNameTrouble(name: string): string | undefined {
  const bytes = new TextEncoder().encode(name).length;
  if (bytes === 0) return 'a slot requires a node name';
  if (bytes >= NAME_BYTES) return `${name} is too long for a slot: at most ${NAME_BYTES - 1} bytes`;
  return undefined;
}

export function encodeSlot(name: string, sectorBytes: number): Uint8Array {
  return withName(USED, name, sectorBytes);
}

/** Returns the name of the slot's owner, or undefined if the slot is free. */
export function decodeSlot(sector: Uint8Array): string | undefined {
  return sector[0] === USED ? nameIn(sector) : undefined;
}

export function encodeMail({ word, from }: SbdMail, sectorBytes: number): Uint8Array {
  return withName(SBD_MESSAGES.indexOf(word), word === 'clear' ? '' : from, sectorBytes);
}

/** Decodes a mailbox. If the message type is unknown, the error is its byte value. */
export function decodeMail(sector: Uint8Array): Result<SbdMail, number> {
  const byte = sector[0] ?? 0;
  const word = SBD_MESSAGES[byte];
  return word === undefined ? fail(byte) : ok({ word, from: nameIn(sector) });
}

function withName(first: number, name: string, sectorBytes: number): Uint8Array {
  const sector = new Uint8Array(sectorBytes);
  sector[0] = first;
  sector.set(new TextEncoder().encode(name).subarray(0, NAME_BYTES - 1), 1);
  return sector;
}

function nameIn(sector: Uint8Array): string {
  const field = sector.subarray(1, 1 + NAME_BYTES);
  const end = field.indexOf(0);
  return new TextDecoder().decode(end < 0 ? field : field.subarray(0, end));
}
