/** Encodes and decodes commands, and defines which release supports each one. */
import type { ClusterCommand, ClusterCommandEnvelope } from './commands.ts';
import { type Release, hasMemberBefore } from './releases.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function encodeClusterCommand(envelope: ClusterCommandEnvelope): Uint8Array {
  return encoder.encode(JSON.stringify(envelope));
}

/**
 * The release that introduced each command. A command is not sent while the ring has an older member. A new field in an
 * existing command must be safe for older members to ignore.
 */
const SINCE: Readonly<Record<ClusterCommand['kind'], Release>> = {
  offer: '0.1.0',
  snapshot: '0.1.0',
  'begin-term': '0.1.0',
  propose: '0.1.0',
  prepared: '0.1.0',
  stored: '0.1.0',
  execute: '0.1.0',
  cancel: '0.1.0',
  result: '0.1.0',
  cancelled: '0.1.0',
  'fence-begin': '0.1.0',
  'fence-end': '0.1.0',
  'fence-ask': '0.1.0',
  'fence-progress': '0.1.0',
  'fence-released': '0.1.0',
  'fence-news': '0.1.0',
  'drill-ask': '0.1.0',
  'drill-end': '0.1.0',
  'fence-confirm': '0.1.0',
  attribute: '0.1.0',
  cleanup: '0.1.0',
  order: '0.1.0',
  'shutdown-go': '0.1.0',
  goodbye: '0.1.0',
  'operation-refused': '0.2.0',
  'operation-lost': '0.2.0',
  'attribute-change': '0.2.0',
  'attribute-publish': '0.2.0',
  'simulated-failure': '0.2.0',
  'propose-operation': '0.2.0',
  'lost-configuration': '0.2.0',
  'lost-configuration-seen': '0.2.0',
  'secret-file': '0.2.0',
  'secret-file-end': '0.2.0',
  discarded: '0.2.0',
  'next-batch': '0.2.0',
  'watchdog-promise': '0.3.0',
  'member-message': '0.3.0',
  'ticket-change': '0.3.0',
  'ticket-changed': '0.3.0',
  'fence-cleanup': '0.3.0',
};

export function isCommandSupported(protocol: number, { kind }: ClusterCommand): boolean {
  return !hasMemberBefore({ protocol }, SINCE[kind]);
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
