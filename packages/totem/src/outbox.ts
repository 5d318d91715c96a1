/** Sends frames to other nodes and queues loopback messages for processing after the current input (T1.4). */
import {
  instantAfter,
  type Milliseconds,
  type NodeId,
  note,
  type LogEvent,
  type LogSeverity,
} from '@holdfast/base';
import { frameBytes, putFrame } from './codec.ts';
import { wireWriter } from './fields.ts';
import type { RingMessage } from './message.ts';
import { cutFromSlab } from './slab.ts';
import type { RingState, RingTimers } from './state.ts';
import { FIRST_PROTOCOL_VERSION } from './versions.ts';

/** Encodes a frame into `into`, or into a newly allocated buffer. */
function frame(state: RingState, message: RingMessage, into?: Uint8Array): Uint8Array {
  const { cluster, incarnation, config, counters } = state;
  state.frames += 1;
  const version = versionOf(state, message);
  const header = { cluster, sender: config.self, incarnation, count: state.frames, version };
  const bytes = into ?? cutFromSlab(state.slab, frameBytes(message));
  putFrame(wireWriter(bytes), { header, message });
  counters.framesSent += 1;
  counters.bytesSent += bytes.length;
  return bytes;
}

/** Returns the protocol version in which to encode a message. */
function versionOf({ phase, version }: RingState, message: RingMessage): number {
  switch (message.kind) {
    case 'join':
    case 'merge':
      return FIRST_PROTOCOL_VERSION;
    case 'commit':
      return message.version ?? FIRST_PROTOCOL_VERSION;
    case 'mcast':
    case 'token':
    case 'hold-cancel':
      return phase.kind === 'recovery' ? phase.recovery.version : version;
  }
}

/** Sends a message to all other configured nodes, and to this node if `isForUs` is set. */
export function broadcastRingMessage(
  state: RingState,
  message: RingMessage,
  isForUs: boolean,
): void {
  if (state.config.nodes.length > 1)
    state.out.push({ kind: 'send', to: 'all', bytes: frame(state, message) });
  if (isForUs) state.inbox.push(message);
}

/** Sends a message to all other configured nodes, using a buffer that already contains the payload. */
export function broadcastPacked(state: RingState, message: RingMessage, into: Uint8Array): void {
  if (state.config.nodes.length > 1)
    state.out.push({ kind: 'send', to: 'all', bytes: frame(state, message, into) });
}

export function unicastRingMessage(state: RingState, to: NodeId, message: RingMessage): void {
  if (to === state.config.self) state.inbox.push(message);
  else state.out.push({ kind: 'send', to, bytes: frame(state, message) });
}

/** Like `unicastRingMessage`, but sends the message ahead of the last `behind` frames of this step. */
export function unicastBefore(
  state: RingState,
  to: NodeId,
  message: RingMessage,
  behind: number,
): void {
  const { out } = state;
  const last = out.length;
  unicastRingMessage(state, to, message);
  let at = last;
  for (let left = behind; left > 0 && at > 0; at -= 1) if (out[at - 1]?.kind === 'send') left -= 1;
  if (at < last) out.splice(at, 0, ...out.splice(last));
}

export function emitNote(
  state: RingState,
  severity: LogSeverity,
  event: LogEvent,
  text: string,
): void {
  state.out.push(note(severity, event, text));
}

export function setRingTimer(state: RingState, name: keyof RingTimers, wait: Milliseconds): void {
  state.timers[name] = instantAfter(state.now, wait);
  if (name === 'token') state.tokenSeenAt = state.now;
}

export function cancelRingTimers(state: RingState, ...names: readonly (keyof RingTimers)[]): void {
  for (const name of names) state.timers[name] = undefined;
}

/** Returns the member after `self` in ascending order, wrapping around. */
export function nextRingMember(members: readonly NodeId[], self: NodeId): NodeId {
  const index = members.indexOf(self);
  return members[(index + 1) % members.length] ?? self;
}
