/** The state that decides whether this node may resume without its peer. */
import type { Instant, NodeId, NodeName } from '@holdfast/base';
import type { FenceDevice } from '@holdfast/fencing';
import type { ViewOffer } from '../commands.ts';
import type {
  ArbitratorListing,
  PeerAnswer,
  ResumeGround,
  ResumePolicy,
  ResumeRecord,
} from './rules.ts';

export type ResumeSettings = {
  readonly peer: NodeName;
  readonly policy: Exclude<ResumePolicy, 'never'>;
  /** True if the peer cannot fence this node without cutting its power. */
  readonly isPowerFenced: boolean;
  /** False if a device restarts the peer even when it is asked to switch it off. */
  readonly canKeepPeerOff: boolean;
  /** See `ResumeFacts`. */
  readonly isTakenOut: boolean;
  /** The nodes whose power fencing may cut. */
  readonly powerSwitched: readonly NodeName[];
};

type ResumeWait = {
  readonly ground: ResumeGround;
  readonly view: string;
  readonly until: Instant;
  /** In `storing`, the record of the resumption is being written. */
  readonly phase: 'waiting' | 'storing' | 'ordered';
};

type RecordFile = {
  /** The content that was last requested, or null for no file. */
  text: string | null;
  /** The number of that request. */
  revision: number;
  isSettled: boolean;
  /** True until a record with `isLast` is known to have been deleted. */
  mayClaimLast: boolean;
  failure: { readonly text: string; readonly retryAt: Instant | undefined } | undefined;
};

export type ResumeState = {
  /** Undefined if the policy is `never` or does not apply to this cluster. */
  settings: ResumeSettings | undefined;
  /** The values from which `settings` was derived. */
  settingsSources: readonly unknown[];
  agentKinds: ReadonlyMap<string, FenceDevice['cuts']>;
  /** Undefined while there is an arbitrator that has not answered. */
  listing: ArbitratorListing | undefined;
  answers: ReadonlyMap<NodeId, PeerAnswer>;
  /** These two determine the rank (`view/rank.ts`). */
  isServingAlone: boolean;
  servedAloneAtMs: number | undefined;
  /** True if the arbitrator listed both nodes when they were last together. */
  wasPairListed: boolean;
  record: ResumeRecord | undefined;
  isSameBoot: boolean;
  /** The record adopts this value once the ring with the peer is agreed (`precedence.ts`). */
  hasPrecedenceInRing: boolean;
  comparedHistories: readonly unknown[];
  wasQuorate: boolean;
  /** A daemon that has just started gives the arbitrator until this time to say whether it may resume. */
  arbitratorWait: Instant | 'over' | undefined;
  wait: ResumeWait | undefined;
  /** Set from a resumption until the peer joins. */
  resumedOn: ResumeGround | undefined;
  /** The view in which this node has last asked to give up the quorum that it gained by resuming. */
  retractedIn?: string | undefined;
  recentUntil: Instant | undefined;
  heldOffer: ViewOffer | undefined;
  readonly file: RecordFile;
};

/** `void` stands for a file that was restored from a backup, or that a daemon of an older release has ignored. */
export type StoredResumeRecord = ResumeRecord | 'void' | undefined;

export function newResumeState(
  stored: StoredResumeRecord,
  ofThisBoot: ResumeRecord | undefined,
  term: number,
): ResumeState {
  const onDisk = stored === 'void' ? undefined : stored;
  const mayClaimLast = onDisk?.isLast === true;
  // Only the file in the state directory is certain to be gone before the peer is admitted.
  const found = ofThisBoot ? { ...ofThisBoot, isLast: ofThisBoot.isLast && mayClaimLast } : onDisk;
  const record = stored !== 'void' && found !== undefined && found.term <= term ? found : undefined;
  const text = onDisk === undefined ? null : JSON.stringify(onDisk);
  return {
    settings: undefined,
    settingsSources: [],
    agentKinds: new Map(),
    listing: undefined,
    answers: new Map(),
    isServingAlone: false,
    servedAloneAtMs: storedServingTime(record),
    wasPairListed: false,
    record,
    isSameBoot: record !== undefined && ofThisBoot !== undefined,
    hasPrecedenceInRing: false,
    comparedHistories: [],
    wasQuorate: false,
    arbitratorWait: record === undefined ? 'over' : undefined,
    wait: undefined,
    resumedOn: undefined,
    recentUntil: undefined,
    heldOffer: undefined,
    file: { text, revision: 0, isSettled: true, mayClaimLast, failure: undefined },
  };
}

function storedServingTime(record: ResumeRecord | undefined): number | undefined {
  return record?.isLast === true ? record.servedAloneAtMs : undefined;
}

/** Returns the record on which this daemon, and the next one within this boot, may rely. */
export function sameBootRecord(resume: ResumeState): ResumeRecord | undefined {
  return resume.isSameBoot && resume.settings?.isPowerFenced === true ? resume.record : undefined;
}
