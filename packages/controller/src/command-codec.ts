/** Commands as bytes, and which of them members of an older version know. */
import type { ClusterCommand, ClusterCommandEnvelope } from './commands.ts';

/** The protocol version of a ring that reports none. */
export const FIRST_COMMAND_PROTOCOL = 2;

/** Since then, failures are counted and forgotten by operation. */
export const ATTRIBUTES_PROTOCOL = 3;

/** Since then, a member whose daemon was started anew is the youngest of a view. */
export const RESTARTS_PROTOCOL = 3;

/** Since then, proposals may be operations, and those that wait are prepared together. */
export const BATCH_PROTOCOL = 4;

/** Since then, what was prepared is stored, and members say when what was refused is gone from their disks. */
export const ONE_FLUSH_PROTOCOL = 5;

/** Since then, changes wait for those who were answered together (`configuration/gathering.ts`). */
export const GATHERING_PROTOCOL = 6;

/** Since then, a failure that is said again does not count against the member that has taken the fence over. */
export const FENCE_ORIGIN_PROTOCOL = 7;

/** Since then, of two replicas with the same term that of the later ring wins. */
export const TERM_RING_PROTOCOL = 8;

/** From this version on, offers carry testimony about absent nodes (`view/witness.ts`) and watchdog promises. */
export const WITNESS_PROTOCOL = 9;

/** Since then, what is too large for the ring travels in parts (`payload-parts.ts`). */
export const PARTS_PROTOCOL = 3;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function encodeClusterCommand(envelope: ClusterCommandEnvelope): Uint8Array {
  return encoder.encode(JSON.stringify(envelope));
}

/**
 * The version of the ring's protocol since which members know each command. A new command stands here with
 * a new version, and is not said where the ring speaks an older one; a new field of a known command is one
 * that older members may ignore.
 */
const SINCE: Readonly<Record<ClusterCommand['kind'], number>> = {
  offer: FIRST_COMMAND_PROTOCOL,
  snapshot: FIRST_COMMAND_PROTOCOL,
  'begin-term': FIRST_COMMAND_PROTOCOL,
  propose: FIRST_COMMAND_PROTOCOL,
  prepared: FIRST_COMMAND_PROTOCOL,
  stored: FIRST_COMMAND_PROTOCOL,
  execute: FIRST_COMMAND_PROTOCOL,
  cancel: FIRST_COMMAND_PROTOCOL,
  result: FIRST_COMMAND_PROTOCOL,
  cancelled: FIRST_COMMAND_PROTOCOL,
  'fence-begin': FIRST_COMMAND_PROTOCOL,
  'fence-end': FIRST_COMMAND_PROTOCOL,
  'fence-ask': FIRST_COMMAND_PROTOCOL,
  'fence-progress': FIRST_COMMAND_PROTOCOL,
  'fence-released': FIRST_COMMAND_PROTOCOL,
  'fence-news': FIRST_COMMAND_PROTOCOL,
  'drill-ask': FIRST_COMMAND_PROTOCOL,
  'drill-end': FIRST_COMMAND_PROTOCOL,
  'fence-confirm': FIRST_COMMAND_PROTOCOL,
  attribute: FIRST_COMMAND_PROTOCOL,
  cleanup: FIRST_COMMAND_PROTOCOL,
  order: FIRST_COMMAND_PROTOCOL,
  'shutdown-go': FIRST_COMMAND_PROTOCOL,
  goodbye: FIRST_COMMAND_PROTOCOL,
  'operation-refused': 3,
  'operation-lost': 3,
  'attribute-change': 3,
  'attribute-publish': 3,
  'simulated-failure': 3,
  'propose-operation': BATCH_PROTOCOL,
  'lost-configuration': BATCH_PROTOCOL,
  'lost-configuration-seen': BATCH_PROTOCOL,
  'secret-file': BATCH_PROTOCOL,
  'secret-file-end': BATCH_PROTOCOL,
  discarded: ONE_FLUSH_PROTOCOL,
  'next-batch': GATHERING_PROTOCOL,
  'watchdog-promise': WITNESS_PROTOCOL,
  'member-message': WITNESS_PROTOCOL,
};

export function isCommandSupported(protocol: number, { kind }: ClusterCommand): boolean {
  return SINCE[kind] <= protocol;
}

/**
 * Reads what a member multicast. The ring has let in only members of this cluster, so the fields of a known
 * kind are not checked; an unknown kind (a newer version's) is logged and ignored.
 */
export function decodeClusterCommand(payload: Uint8Array): ClusterCommandEnvelope | undefined {
  const read = parseJson(decoder.decode(payload));
  if (!isRecord(read)) return undefined;
  const { view, tag, command } = read;
  if (typeof view !== 'string' || !isRecord(command)) return undefined;
  if (tag !== undefined && typeof tag !== 'string') return undefined;
  const { kind } = command;
  if (typeof kind !== 'string' || !Object.hasOwn(SINCE, kind)) return undefined;
  return { view, tag, command: command as unknown as ClusterCommand };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
