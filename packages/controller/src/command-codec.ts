/** Encodes and decodes commands, and defines which protocol version supports each one. */
import type { ClusterCommand, ClusterCommandEnvelope } from './commands.ts';

/** The protocol version to assume if a ring does not report one. */
export const FIRST_COMMAND_PROTOCOL = 2;

/** From this version on, failures are counted and cleared per operation. */
export const ATTRIBUTES_PROTOCOL = 3;

/** From this version on, a member whose daemon has restarted counts as the newest member of a view. */
export const RESTARTS_PROTOCOL = 3;

/** From this version on, proposals may be operations, and queued proposals are prepared as a batch. */
export const BATCH_PROTOCOL = 4;

/**
 * From this version on, a prepared change counts as stored, and members report when they have removed a rejected
 * change from disk.
 */
export const ONE_FLUSH_PROTOCOL = 5;

/**
 * From this version on, a batch waits for the clients that received their responses together
 * (`configuration/gathering.ts`).
 */
export const GATHERING_PROTOCOL = 6;

/** From this version on, a resent fencing failure does not count against the member that has taken over the fencing. */
export const FENCE_ORIGIN_PROTOCOL = 7;

/** From this version on, if two replicas have the same term, the one from the later ring wins. */
export const TERM_RING_PROTOCOL = 8;

/**
 * From this version on, offers include each member's information about absent nodes (`view/witness.ts`) and its
 * promise to self-fence by watchdog.
 */
export const WITNESS_PROTOCOL = 9;

/** From this version on, members hold tickets (`tickets/replicate-tickets.ts`). */
export const TICKET_PROTOCOL = 9;

/** From this version on, members forget the names of attributes that were deleted long ago. */
export const FORGETTING_PROTOCOL = 10;

/** From this version on, the checks of a fencing path are ordered by delivery, and `cluster-time-zone` is known. */
export const CLOCKS_PROTOCOL = 10;

/** From this version on, payloads that are too large for the ring are sent in parts (`payload-parts.ts`). */
export const PARTS_PROTOCOL = 3;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function encodeClusterCommand(envelope: ClusterCommandEnvelope): Uint8Array {
  return encoder.encode(JSON.stringify(envelope));
}

/**
 * The ring protocol version that introduced each command. A new command must be listed here with a new version, and is
 * not sent while the ring is using an older version. A new field in an existing command must be safe for older members
 * to ignore.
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
  'ticket-change': TICKET_PROTOCOL,
  'ticket-changed': TICKET_PROTOCOL,
  'fence-cleanup': TICKET_PROTOCOL,
};

export function isCommandSupported(protocol: number, { kind }: ClusterCommand): boolean {
  return SINCE[kind] <= protocol;
}

/**
 * Decodes a command that a member multicast. The ring admits only members of this cluster, so the fields of a known
 * command are not validated. An unknown command, from a newer version, is logged and ignored.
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
