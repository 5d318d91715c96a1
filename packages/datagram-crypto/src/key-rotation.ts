/**
 * Key rotation without downtime, as a pure state machine. Every node announces in its pings which keys it accepts and
 * which one it encrypts with, so each node can tell when the next step is safe:
 *
 * 1. settled to offering, when a new key is loaded: encrypts with the old key and accepts both.
 * 2. offering to moving, when every reachable peer accepts the new key: encrypts with the new key and accepts both.
 * 3. moving to settled, when every reachable peer has encrypted with the new key for a grace period: accepts only the
 *    new key.
 *
 * Rotation does not wait for unreachable peers. They need the new key before they can rejoin.
 */
import {
  instantAfter,
  type Instant,
  type Milliseconds,
  type NodeId,
  note,
  type Note,
} from '@holdfast/base';

/** The keys that a node announces, as fingerprints. */
export type KeyAnnouncement = { readonly sealsWith: number; readonly takes: readonly number[] };

type RotationPhase =
  | { readonly kind: 'settled' }
  | { readonly kind: 'offering'; readonly next: number }
  | { readonly kind: 'moving'; readonly old: number; settleAt: Instant | undefined };

export type KeyRotationState = {
  /** How long all peers must have used the new key before the old one is dropped. */
  readonly graceMs: Milliseconds;
  key: number;
  phase: RotationPhase;
  readonly peers: Map<NodeId, KeyAnnouncement>;
};

export type KeyRotationInput =
  /** The key file now contains a different key. */
  | { readonly kind: 'load'; readonly key: number }
  | { readonly kind: 'news'; readonly peer: NodeId; readonly announcement: KeyAnnouncement }
  /** The peers that are reachable over at least one link. */
  | { readonly kind: 'reachable'; readonly peers: ReadonlySet<NodeId> }
  | { readonly kind: 'tick' };

export type KeyRotationEffect =
  /** Accept datagrams encrypted with the keys in `take`, and encrypt with `sealWith`. */
  { readonly kind: 'keys'; readonly sealWith: number; readonly take: readonly number[] } | Note;

export function keyRotation(key: number, graceMs: Milliseconds): KeyRotationState {
  return { graceMs, key, phase: { kind: 'settled' }, peers: new Map() };
}

/** Returns this node's announcement to its peers. */
export function keyAnnouncement({ key, phase }: KeyRotationState): KeyAnnouncement {
  return { sealsWith: key, takes: taken(key, phase) };
}

/** Returns the time of the next tick, or undefined if none is needed. */
export function keyRotationDeadline({ phase }: KeyRotationState): Instant | undefined {
  return phase.kind === 'moving' ? phase.settleAt : undefined;
}

export function stepKeyRotation(
  state: KeyRotationState,
  input: KeyRotationInput,
  now: Instant,
): KeyRotationEffect[] {
  switch (input.kind) {
    case 'load':
      return onLoad(state, input.key);
    case 'news':
      state.peers.set(input.peer, input.announcement);
      return advance(state, now);
    case 'reachable':
      for (const id of state.peers.keys()) if (!input.peers.has(id)) state.peers.delete(id);
      return advance(state, now);
    case 'tick':
      return advance(state, now);
  }
}

function onLoad(state: KeyRotationState, key: number): KeyRotationEffect[] {
  const { phase } = state;
  if (key === state.key) return [];
  if (phase.kind === 'offering' && phase.next === key) return [];
  if (phase.kind === 'moving') {
    const text =
      'a third key was loaded during a key rotation and has been ignored; load it again once all nodes are using the second key';
    return [note('error', 'key-refused', text)];
  }
  state.phase = { kind: 'offering', next: key };
  const text =
    'loaded a new key; the old one will remain in use until every reachable node has the new one';
  return [keys(state), note('notice', 'key-loaded', text)];
}

function advance(state: KeyRotationState, now: Instant): KeyRotationEffect[] {
  const { phase } = state;
  const peers = [...state.peers.values()];
  switch (phase.kind) {
    case 'settled':
      return [];
    case 'offering':
      if (!peers.every(({ takes }) => takes.includes(phase.next))) return [];
      return move(state, phase.next);
    case 'moving':
      if (!peers.every(({ sealsWith }) => sealsWith === state.key)) {
        phase.settleAt = undefined;
        return [];
      }
      phase.settleAt ??= instantAfter(now, state.graceMs);
      return now >= phase.settleAt ? settle(state) : [];
  }
}

function move(state: KeyRotationState, next: number): KeyRotationEffect[] {
  state.phase = { kind: 'moving', old: state.key, settleAt: undefined };
  state.key = next;
  const text = 'every reachable node has the new key; datagrams are now encrypted with it';
  return [keys(state), note('notice', 'key-active', text)];
}

function settle(state: KeyRotationState): KeyRotationEffect[] {
  state.phase = { kind: 'settled' };
  const text = 'the old key has been retired; nodes without the new key can no longer connect';
  return [keys(state), note('notice', 'key-retired', text)];
}

function keys(state: KeyRotationState): KeyRotationEffect {
  return { kind: 'keys', sealWith: state.key, take: taken(state.key, state.phase) };
}

function taken(key: number, phase: RotationPhase): readonly number[] {
  switch (phase.kind) {
    case 'settled':
      return [key];
    case 'offering':
      return [key, phase.next];
    case 'moving':
      return [key, phase.old];
  }
}
