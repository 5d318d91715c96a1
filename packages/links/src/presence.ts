/**
 * Finds daemons that are running but cannot form a ring with this one, such as that of a replaced machine
 * (`docs/internals/decisions/0022-resuming-alone.md`).
 *
 * Such a daemon has an unknown address and may have another key, so the probes bypass both checks. An answer can only
 * keep a node from resuming, and a probe can only cause a warning.
 */
import { type Instant, instant, type NodeId } from '@holdfast/base';
import { encodePresence, type PresenceDatagram } from './presence-codec.ts';

const PROBE_INTERVAL_MS = 500;
/** The time after which an answer or a probe is forgotten. */
const EXPIRY_MS = 3000;
/** A host that is being added is unlisted for a few seconds, and is not reported. */
const REPORT_AFTER_MS = 10_000;
const ANSWERS_PER_INTERVAL_MAX = 256;
const UNLISTED_MAX = 8;

/** A daemon that runs as node `id` at an address that corosync.conf does not have for that node. */
export type UnlistedDaemon = { readonly id: number; readonly address: string };

export type PresenceEvent =
  | { readonly kind: 'presence'; readonly peer: NodeId; readonly answer: Answer | 'none' }
  | { readonly kind: 'unlisted-daemons'; readonly daemons: readonly UnlistedDaemon[] };

export type PresenceInput =
  /** Selects the peers to probe. */
  | { readonly kind: 'absent'; readonly peers: readonly NodeId[] }
  | {
      readonly kind: 'datagram';
      readonly datagram: PresenceDatagram;
      readonly address: string;
      /** Whether corosync.conf has this address for the requester. */
      readonly isListed: boolean;
    }
  | { readonly kind: 'tick' };

export type PresenceEffect =
  | PresenceEvent
  /** Send to the peer on every link. */
  | { readonly kind: 'probe'; readonly peer: NodeId; readonly bytes: Uint8Array }
  /** Send to the source of the current datagram. */
  | { readonly kind: 'reply'; readonly bytes: Uint8Array };

type Answer = 'listed' | 'unlisted';
type Sighting = UnlistedDaemon & { readonly since: Instant; at: Instant; isReported: boolean };

export type PresenceState = {
  readonly self: NodeId;
  /** A random number, which a host that cannot read the probes would have to guess. */
  readonly nonce: number;
  absent: readonly NodeId[];
  readonly answers: Map<NodeId, { readonly answer: Answer; readonly at: Instant }>;
  sightings: Sighting[];
  replies: number;
  /** The time of the next tick, or undefined if there is nothing to do. */
  dueAt: Instant | undefined;
};

export function presence(self: NodeId, nonce: number): PresenceState {
  return {
    self,
    nonce,
    absent: [],
    answers: new Map(),
    sightings: [],
    replies: 0,
    dueAt: undefined,
  };
}

export function stepPresence(
  state: PresenceState,
  input: PresenceInput,
  now: Instant,
): readonly PresenceEffect[] {
  if (input.kind === 'tick') return now >= (state.dueAt ?? Infinity) ? tick(state, now) : [];
  state.dueAt ??= instant(now + PROBE_INTERVAL_MS);
  if (input.kind === 'absent') {
    state.absent = input.peers;
    return expireAnswers(state, now);
  }
  const { kind, requester, target, nonce } = input.datagram;
  if (kind === 'probe') return target === state.self ? onProbe(state, input, now) : [];
  const peer = state.absent.find((id) => id === target);
  if (peer === undefined || requester !== state.self || nonce !== state.nonce) return [];
  return onAnswer(state, peer, kind, now);
}

function onAnswer(
  state: PresenceState,
  peer: NodeId,
  answer: Answer,
  now: Instant,
): readonly PresenceEffect[] {
  const before = state.answers.get(peer)?.answer;
  // A replacement may have kept the address of one link.
  if (before === 'unlisted' && answer === 'listed') return [];
  state.answers.set(peer, { answer, at: now });
  return before === answer ? [] : [{ kind: 'presence', peer, answer }];
}

function onProbe(
  state: PresenceState,
  { datagram, address, isListed }: PresenceInput & { kind: 'datagram' },
  now: Instant,
): readonly PresenceEffect[] {
  if (state.replies >= ANSWERS_PER_INTERVAL_MAX) return [];
  state.replies += 1;
  if (!isListed) {
    const known = state.sightings.find((each) => each.address === address);
    if (known !== undefined) known.at = now;
    else if (state.sightings.length < UNLISTED_MAX)
      state.sightings.push({
        id: datagram.requester,
        address,
        since: now,
        at: now,
        isReported: false,
      });
  }
  const bytes = encodePresence({ ...datagram, kind: isListed ? 'listed' : 'unlisted' });
  return [{ kind: 'reply', bytes }];
}

function tick(state: PresenceState, now: Instant): readonly PresenceEffect[] {
  const { self: requester, nonce, absent } = state;
  const probes = absent.map((peer): PresenceEffect => {
    const bytes = encodePresence({ kind: 'probe', requester, target: peer, nonce });
    return { kind: 'probe', peer, bytes };
  });
  const effects = [...probes, ...expireAnswers(state, now), ...reviewSightings(state, now)];
  const isIdle = absent.length + state.sightings.length === 0;
  state.replies = 0;
  state.dueAt = isIdle ? undefined : instant(now + PROBE_INTERVAL_MS);
  return effects;
}

function expireAnswers({ answers, absent }: PresenceState, now: Instant): readonly PresenceEvent[] {
  const over = [...answers].filter(([id, { at }]) => now - at >= EXPIRY_MS || !absent.includes(id));
  for (const [peer] of over) answers.delete(peer);
  return over.map(([peer]) => ({ kind: 'presence', peer, answer: 'none' }));
}

function reviewSightings(state: PresenceState, now: Instant): readonly PresenceEvent[] {
  const before = state.sightings;
  state.sightings = before.filter(({ at }) => now - at < EXPIRY_MS);
  const lasting = state.sightings.filter(({ since, at }) => at - since >= REPORT_AFTER_MS);
  if (before.every((each) => each.isReported === lasting.includes(each))) return [];
  for (const each of lasting) each.isReported = true;
  return [
    { kind: 'unlisted-daemons', daemons: lasting.map(({ id, address }) => ({ id, address })) },
  ];
}
