/** The state of the arbitrator client. */
import {
  earliestInstant,
  type Instant,
  instant,
  instantAfter,
  type Milliseconds,
  milliseconds,
  type NodeId,
  prng,
  type Prng,
} from '@holdfast/base';
import { makeQdeviceFrameReader, type QdeviceFrameReader } from '../wire/frames.ts';
import type {
  QdeviceHeuristics,
  QdeviceListing,
  QdeviceStanding,
  QdeviceNodeInfo,
  QdeviceRingId,
} from '../wire/values.ts';
import type { QdeviceCast, QdeviceClientConfig } from './protocol.ts';

/** Maximum message size. The server never announces a larger one (T7.5). */
const MESSAGE_BYTES_MAX = 32_768;

/** The server drops a silent client after this many heartbeats and may then give its vote to another partition. */
const SERVER_PATIENCE = 1.5;

type Phase =
  | { readonly kind: 'away'; readonly retryAt: Instant }
  | {
      readonly kind: 'opening';
      readonly step: 'connect' | 'preinit' | 'tls' | 'init';
      readonly until: Instant;
    }
  | { readonly kind: 'ready' }
  /**
   * The node gives up the vote before closing the connection, because the server may give the vote to another
   * partition as soon as the connection is closed.
   */
  | { readonly kind: 'closing'; readonly until: Instant };

/** See grace.ts. */
export type QdeviceGrace = {
  /** Until this time, the node may keep feeding its watchdog while it waits for a decision. */
  readonly until: Instant;
  /**
   * Until this time, the server is guaranteed not to have reassigned the vote. Undefined if the server gives no such
   * guarantee.
   */
  readonly heldUntil: Instant | undefined;
  /** Like `heldUntil`, but valid only if the server reports a reservation when the node reconnects. */
  readonly reservedUntil: Instant | undefined;
  /** The ring whose vote still counts and its expiration time, or undefined if the current ring has no vote. */
  readonly vote: { readonly ringSeq: number; readonly until: Instant } | undefined;
};

export type QdeviceClientState = {
  config: QdeviceClientConfig;
  readonly dice: Prng;
  phase: Phase;
  /** Number of the current connection or connection attempt. */
  connection: number;
  reader: QdeviceFrameReader;
  /** Sequence number of the last request. */
  seq: number;
  initSentAt: Instant;
  echoSeq: number;
  /** The outstanding echo request. */
  echo: { readonly seq: number; readonly sentAt: Instant } | undefined;
  echoAt: Instant;
  /**
   * The time at which the last answered request was sent. The server is known to have considered this node connected
   * at some point after that.
   */
  provenAt: Instant | undefined;
  /** Before this time, other nodes may still rely on a vote that the server granted before it restarted. */
  trustedFrom: Instant;
  ring: { readonly id: QdeviceRingId; readonly members: readonly NodeId[] } | undefined;
  quorum:
    | {
        readonly isQuorate: boolean;
        readonly nodes: readonly QdeviceNodeInfo[];
        readonly standing: QdeviceStanding | undefined;
      }
    | undefined;
  /** Undefined if this node never resumes alone. */
  standing: QdeviceStanding | undefined;
  /** The server's latest answer since it granted the current vote. */
  listing: QdeviceListing | undefined;
  /**
   * A membership report that is waiting for the heuristics. `isFirst` is true if it is the first one on this
   * connection.
   */
  report: { readonly isFirst: boolean } | undefined;
  /** Whether the server keeps a persistent record of the nodes that may be relying on a vote. */
  doesServerRemember: boolean;
  /** Whether the server extends the hold time of a vote that was won in a split. */
  doesServerExtendHold: boolean;
  /**
   * The value of `stonith-enabled`. If true, a partition that gains the vote fences this node before it starts any
   * resource.
   */
  hasFencing: boolean;
  /** Whether another machine has taken over this node's ID. The server admits only one connection for each ID. */
  isReplaced: boolean;
  /** The grace period, which outlives the connection on which the vote was granted. */
  grace: QdeviceGrace | undefined;
  /** Whether this connection was accepted while the server still held the vote from the previous connection. */
  isVoteCarriedOver: boolean;
  /** Whether the vote has stayed with this node since the whole cluster last had it. */
  isVoteUnbroken: boolean;
  /** The ring in which the vote was last interrupted. See unbroken-vote.ts. */
  doubtedRing: { readonly seq: number; readonly until: number } | undefined;
  /** The cluster identity that was sent on this connection. */
  sentIdentity: string | undefined;
  /** The server's vote for the current ring. */
  vote: 'ack' | 'nack' | undefined;
  /** Whether the last ACK or NACK on this connection was an ACK, for any ring. */
  wasGranted: boolean;
  /** The vote as counted by all members. */
  counted: 'yes' | 'no' | 'none';
  /** Sequence number of a NACK that must be acknowledged once it has been counted. */
  refusalSeq: number | undefined;
  told:
    | { readonly ringSeq: number; readonly cast: QdeviceCast; readonly until: Instant }
    | undefined;
  /** Whether this node reports failed heuristics, whatever their result is. See yielding.ts. */
  isYielding: boolean;
  heuristicsRun: number;
  heuristics: QdeviceHeuristics | undefined;
  /** The reason why the heuristics failed. */
  heuristicsFailure: string | undefined;
  heuristicsAt: Instant | undefined;
  /** The most recently logged problem. The same problem is not logged twice in a row. */
  trouble: string | undefined;
};

/** Creates the client state. `seed` seeds the random delays between connection attempts. */
export function newQdeviceClient(config: QdeviceClientConfig, seed: number): QdeviceClientState {
  return {
    config,
    dice: prng(seed),
    phase: { kind: 'away', retryAt: instant(0) },
    connection: 0,
    reader: makeQdeviceFrameReader(MESSAGE_BYTES_MAX),
    seq: 0,
    initSentAt: instant(0),
    echoSeq: 0,
    echo: undefined,
    echoAt: instant(0),
    provenAt: undefined,
    trustedFrom: instant(0),
    ring: undefined,
    quorum: undefined,
    standing: undefined,
    listing: undefined,
    report: undefined,
    doesServerRemember: false,
    doesServerExtendHold: false,
    hasFencing: false,
    isReplaced: false,
    grace: undefined,
    isVoteCarriedOver: false,
    isVoteUnbroken: false,
    doubtedRing: undefined,
    sentIdentity: undefined,
    vote: undefined,
    wasGranted: false,
    counted: 'none',
    refusalSeq: undefined,
    told: undefined,
    isYielding: false,
    heuristicsRun: 0,
    heuristics: undefined,
    heuristicsFailure: undefined,
    heuristicsAt: undefined,
    trouble: undefined,
  };
}

/** Discards all state of the previous connection. */
export function resetConnection(state: QdeviceClientState): void {
  state.reader = makeQdeviceFrameReader(MESSAGE_BYTES_MAX);
  state.echoSeq = 0;
  state.echo = undefined;
  state.provenAt = undefined;
  state.vote = undefined;
  state.listing = undefined;
  state.wasGranted = false;
  state.isVoteCarriedOver = false;
  state.refusalSeq = undefined;
  state.report = undefined;
}

export function serverPatienceMs({ heartbeatMs }: QdeviceClientConfig): Milliseconds {
  return milliseconds(heartbeatMs * SERVER_PATIENCE);
}

/**
 * Returns the time until which the server is guaranteed to consider this node connected, with a margin of half a
 * heartbeat (T7.48, T7.49). This is the only limit that remains valid if this process has been paused.
 */
export function contactEnd({ config, provenAt }: QdeviceClientState): Instant | undefined {
  return provenAt === undefined ? undefined : instantAfter(provenAt, config.heartbeatMs);
}

const NO_WORD = { cast: 'none', until: instant(0) } as const;

/** Returns the effective vote at `now` and its expiration time. */
export function wordAt(
  state: QdeviceClientState,
  now: Instant,
): { readonly cast: QdeviceCast; readonly until: Instant } {
  const until = contactEnd(state);
  if (state.phase.kind !== 'ready' || until === undefined || until <= now)
    return keptVote(state, now) ?? waitingUntil(qdeviceGraceEnd(state, now));
  if (state.vote === 'nack') return { cast: 'no', until };
  const isBelieved = isWholeCluster(state) || state.trustedFrom <= now;
  if (state.vote === 'ack' && isBelieved) return { cast: 'yes', until };
  // A waiting node keeps feeding its watchdog, which it must not do while another partition may have the vote.
  const isProtected = state.wasGranted || state.isVoteCarriedOver;
  return keptVote(state, now) ?? waitingUntil(isProtected ? until : qdeviceGraceEnd(state, now));
}

function waitingUntil(until: Instant | undefined): ReturnType<typeof wordAt> {
  return until === undefined ? NO_WORD : { cast: 'waiting', until };
}

function keptVote(
  { grace, ring }: QdeviceClientState,
  now: Instant,
): { readonly cast: 'yes'; readonly until: Instant } | undefined {
  const kept = grace?.vote;
  if (kept === undefined || kept.ringSeq !== ring?.id.seq || kept.until <= now) return undefined;
  return { cast: 'yes', until: kept.until };
}

/** Returns true while members may be counting, or are about to count, a positive vote that this node passed on. */
export function mayVoteCount({ ring, told, counted }: QdeviceClientState): boolean {
  return counted === 'yes' || (told?.cast === 'yes' && told.ringSeq === ring?.id.seq);
}

/** Returns the expiration time of the most recently reported vote, or undefined if there was no vote. */
export function qdeviceVoteEnd({ told }: QdeviceClientState): Instant | undefined {
  return told === undefined || told.cast === 'none' ? undefined : told.until;
}

export function isWholeCluster({ config, ring }: QdeviceClientState): boolean {
  return config.nodes.every((id) => ring?.members.includes(id) === true);
}

/**
 * Returns the time at which `stepQdeviceClient` needs a tick if no other input arrives first, or undefined if no
 * timer is pending.
 */
export function qdeviceClientDeadline(state: QdeviceClientState): Instant | undefined {
  const { phase, ring, vote, trustedFrom, told, heuristicsAt } = state;
  if (ring === undefined) return undefined;
  switch (phase.kind) {
    case 'away':
      return earliestInstant(phase.retryAt, qdeviceVoteEnd(state));
    case 'opening':
    case 'closing':
      return earliestInstant(phase.until, qdeviceVoteEnd(state));
    case 'ready': {
      const isHeld = !state.doesServerRemember && vote === 'ack' && told?.cast === 'waiting';
      return earliestInstant(
        state.echoAt,
        qdeviceVoteEnd(state),
        isHeld ? trustedFrom : undefined,
        heuristicsAt,
      );
    }
  }
}

/** Returns the end of the grace period, or undefined if there is none at `now`. */
export function qdeviceGraceEnd({ grace }: QdeviceClientState, now: Instant): Instant | undefined {
  return grace !== undefined && now < grace.until ? grace.until : undefined;
}
