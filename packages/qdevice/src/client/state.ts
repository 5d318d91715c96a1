/** What the client of an arbitrator remembers. */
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
import type { QdeviceHeuristics, QdeviceNodeInfo, QdeviceRingId } from '../wire/values.ts';
import type { QdeviceCast, QdeviceClientConfig } from './protocol.ts';

/** More than this, the server does not announce (T7.5). */
const MESSAGE_BYTES_MAX = 32_768;

/** The server forgets a silent client after so many heartbeats, and may give its vote to others. */
const SERVER_PATIENCE = 1.5;

type Phase =
  | { readonly kind: 'away'; readonly retryAt: Instant }
  | {
      readonly kind: 'opening';
      readonly step: 'connect' | 'preinit' | 'tls' | 'init';
      readonly until: Instant;
    }
  | { readonly kind: 'ready' }
  /** The vote is given up first, then the connection: the server may give it to others at once. */
  | { readonly kind: 'closing'; readonly until: Instant };

/** See grace.ts. */
export type QdeviceGrace = {
  /** Until then the node may wait for a decision with its watchdog fed. */
  readonly until: Instant;
  /** Until then the server has certainly not moved the vote; undefined if it makes no such promise. */
  readonly heldUntil: Instant | undefined;
  /** The vote for this ring still counts until then; undefined if the current ring has none. */
  readonly vote: { readonly ringSeq: number; readonly until: Instant } | undefined;
};

export type QdeviceClientState = {
  config: QdeviceClientConfig;
  readonly dice: Prng;
  phase: Phase;
  /** Number of the connection that is open or tried. */
  connection: number;
  reader: QdeviceFrameReader;
  /** Of the last request. */
  seq: number;
  initSentAt: Instant;
  echoSeq: number;
  /** The heartbeat that is not answered yet. */
  echo: { readonly seq: number; readonly sentAt: Instant } | undefined;
  echoAt: Instant;
  /** The server has answered what was sent then: it knew this node later than that. */
  provenAt: Instant | undefined;
  /** Before that, others may still believe a vote that an earlier life of the server gave them. */
  trustedFrom: Instant;
  ring: { readonly id: QdeviceRingId; readonly members: readonly NodeId[] } | undefined;
  quorum: { readonly isQuorate: boolean; readonly nodes: readonly QdeviceNodeInfo[] } | undefined;
  /** The ring is to be reported, and waits for the heuristics; `isFirst`: on this connection. */
  report: { readonly isFirst: boolean } | undefined;
  /** The server remembers across its restarts who may believe a vote. */
  doesServerRemember: boolean;
  /** The server holds the vote of a half longer than other votes. */
  doesServerHoldHalves: boolean;
  /** `stonith-enabled`: a partition that gains the vote fences this node before it starts anything. */
  hasFencing: boolean;
  /** Outlives the connection on which the vote was granted. */
  grace: QdeviceGrace | undefined;
  /** This connection was accepted while the server still held the vote from the previous one. */
  isVoteCarriedOver: boolean;
  /** The cluster identity that was sent on this connection. */
  sentIdentity: string | undefined;
  /** What the server has said for the ring that is. */
  vote: 'ack' | 'nack' | undefined;
  /** The last yes or no on this connection was a yes, for whichever ring. */
  wasGranted: boolean;
  /** What all members count of it. */
  counted: 'yes' | 'no' | 'none';
  /** The server waits to hear that its no is counted. */
  refusalSeq: number | undefined;
  told:
    { readonly ringSeq: number; readonly cast: QdeviceCast; readonly until: Instant } | undefined;
  heuristicsRun: number;
  heuristics: QdeviceHeuristics | undefined;
  /** Why they have failed. */
  heuristicsFailure: string | undefined;
  heuristicsAt: Instant | undefined;
  /** The last trouble that was logged: the same is not told again. */
  trouble: string | undefined;
};

/** `seed`: for random pauses between attempts. */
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
    report: undefined,
    doesServerRemember: false,
    doesServerHoldHalves: false,
    hasFencing: false,
    grace: undefined,
    isVoteCarriedOver: false,
    sentIdentity: undefined,
    vote: undefined,
    wasGranted: false,
    counted: 'none',
    refusalSeq: undefined,
    told: undefined,
    heuristicsRun: 0,
    heuristics: undefined,
    heuristicsFailure: undefined,
    heuristicsAt: undefined,
    trouble: undefined,
  };
}

/** A new connection: nothing of the last one counts. */
export function resetQdeviceConnection(state: QdeviceClientState): void {
  state.reader = makeQdeviceFrameReader(MESSAGE_BYTES_MAX);
  state.echoSeq = 0;
  state.echo = undefined;
  state.provenAt = undefined;
  state.vote = undefined;
  state.wasGranted = false;
  state.isVoteCarriedOver = false;
  state.refusalSeq = undefined;
  state.report = undefined;
}

export function qdeviceServerPatienceMs({ heartbeatMs }: QdeviceClientConfig): Milliseconds {
  return milliseconds(heartbeatMs * SERVER_PATIENCE);
}

/**
 * Until when the server certainly takes this node for connected, with half a heartbeat to spare (T7.48,
 * T7.49): the one limit that also holds after this process was paused.
 */
export function qdeviceContactEnd({ config, provenAt }: QdeviceClientState): Instant | undefined {
  return provenAt === undefined ? undefined : instantAfter(provenAt, config.heartbeatMs);
}

const NO_WORD = { cast: 'none', until: instant(0) } as const;

/** What counts of the server's words at `now`, and until when. */
export function qdeviceWordAt(
  state: QdeviceClientState,
  now: Instant,
): { readonly cast: QdeviceCast; readonly until: Instant } {
  const until = qdeviceContactEnd(state);
  if (state.phase.kind !== 'ready' || until === undefined || until <= now)
    return keptVote(state, now) ?? waitingUntil(qdeviceGraceEnd(state, now));
  if (state.vote === 'nack') return { cast: 'no', until };
  const isBelieved = isWholeCluster(state) || state.trustedFrom <= now;
  if (state.vote === 'ack' && isBelieved) return { cast: 'yes', until };
  // A node that waits keeps its watchdog fed, which it must not while others may have the vote.
  const isProtected = state.wasGranted || state.isVoteCarriedOver;
  return keptVote(state, now) ?? waitingUntil(isProtected ? until : qdeviceGraceEnd(state, now));
}

function waitingUntil(until: Instant | undefined): ReturnType<typeof qdeviceWordAt> {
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

/** True while members may count, or are about to count, a yes that this node has passed on. */
export function mayQdeviceVoteCount({ ring, told, counted }: QdeviceClientState): boolean {
  return counted === 'yes' || (told?.cast === 'yes' && told.ringSeq === ring?.id.seq);
}

/** When what was told last ends; undefined: it was nothing. */
export function qdeviceVoteEnd({ told }: QdeviceClientState): Instant | undefined {
  return told === undefined || told.cast === 'none' ? undefined : told.until;
}

export function isWholeCluster({ config, ring }: QdeviceClientState): boolean {
  return config.nodes.every((id) => ring?.members.includes(id) === true);
}

/** When `stepQdeviceClient` wants a tick, if nothing happens before; undefined: never. */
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
