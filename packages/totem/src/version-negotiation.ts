/** Negotiates the protocol version of a ring and detects incompatible nodes (see `versions.ts`). */
import type { NodeId } from '@holdfast/base';
import type { JoinMessage } from './message.ts';
import { emitNote, unicastRingMessage } from './outbox.ts';
import type { RingState } from './state.ts';
import { FIRST_PROTOCOL_VERSION, type RingProtocolRange } from './versions.ts';

/** Returns the newest version that all members support. */
export function commonProtocolVersion(state: RingState, members: readonly NodeId[]): number {
  const newest = members.map((id) => rangeOf(state, id).newest);
  return Math.max(state.protocol.oldest, Math.min(...newest));
}

function rangeOf({ config, protocol, ranges }: RingState, id: NodeId): RingProtocolRange {
  if (id === config.self) return protocol;
  return ranges.get(id) ?? { oldest: FIRST_PROTOCOL_VERSION, newest: FIRST_PROTOCOL_VERSION };
}

/** Records the sender's versions. If none is compatible, reports that once and returns false. */
export function sharesProtocolWith(
  state: RingState,
  { sender, protocol, isLeaving }: JoinMessage,
): boolean {
  if (sender === state.config.self || isLeaving) return true;
  const before = state.ranges.get(sender);
  const theirs = protocol ?? { oldest: FIRST_PROTOCOL_VERSION, newest: FIRST_PROTOCOL_VERSION };
  state.ranges.set(sender, theirs);
  if (hasCommon(state.protocol, theirs)) return true;
  if (before?.oldest === theirs.oldest && before.newest === theirs.newest) return false;
  emitNote(state, 'error', 'protocol', describeApart(sender, state.protocol, theirs));
  const isOursTooOld = state.protocol.newest < theirs.oldest;
  state.out.push({ kind: 'incompatible', node: sender, isOursTooOld });
  return false;
}

/**
 * Provokes a join from each node that has made itself heard, but not answered this node's joins. A node ignores the
 * joins of an incompatible one, which would otherwise take it for absent and fence it.
 */
export function askForVersions(state: RingState): void {
  const { self } = state.config;
  for (const id of state.heard.keys())
    if (!state.ranges.has(id))
      unicastRingMessage(state, id, { kind: 'merge', sender: self, ringId: state.store.ringId });
}

function hasCommon(a: RingProtocolRange, b: RingProtocolRange): boolean {
  return a.oldest <= b.newest && b.oldest <= a.newest;
}

function describeApart(node: NodeId, ours: RingProtocolRange, theirs: RingProtocolRange): string {
  const isOurs = ours.newest < theirs.oldest;
  const where = isOurs ? 'this node' : `node ${node}`;
  return `cannot form a ring with node ${node}: it supports protocol versions ${theirs.oldest} to ${theirs.newest}, but this node supports ${ours.oldest} to ${ours.newest}; upgrade Holdfast on ${where}`;
}

/**
 * Called when a ring is installed. Logs the ring's protocol version if it is older than the newest version that this
 * node supports, or if the ring has just been upgraded to that newest version.
 */
export function logProtocolVersion(state: RingState, before: number): void {
  const { version, protocol } = state;
  if (version < protocol.newest) {
    const text = `the ring uses protocol version ${version} instead of ${protocol.newest} until these nodes are upgraded: ${olderMembers(state).join(', ')}`;
    if (version !== before || state.counters.rings === 1)
      emitNote(state, 'notice', 'protocol', text);
  } else if (version > before && state.counters.rings > 1)
    emitNote(state, 'notice', 'protocol', `all members now use protocol version ${version}`);
}

export function olderMembers(state: RingState): readonly NodeId[] {
  return state.members.filter((id) => rangeOf(state, id).newest < state.protocol.newest);
}

export type RingProtocolStatus = {
  /** The version of the current ring, and the newest version that this node supports. */
  readonly version: number;
  readonly newest: number;
  /** Members that do not support the newest version. */
  readonly older: readonly NodeId[];
  /** The incompatible nodes. Each entry indicates whether it is the local node that is too old. */
  readonly apart: readonly { readonly id: NodeId; readonly isOursTooOld: boolean }[];
};

export function ringProtocolStatus(state: RingState): RingProtocolStatus {
  const { protocol, ranges, version } = state;
  const apart = [...ranges].filter(([, theirs]) => !hasCommon(protocol, theirs));
  return {
    version,
    newest: protocol.newest,
    older: olderMembers(state),
    apart: apart.map(([id, { oldest }]) => ({ id, isOursTooOld: protocol.newest < oldest })),
  };
}
