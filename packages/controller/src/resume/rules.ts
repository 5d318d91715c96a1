/**
 * The rules by which one node of a pair ends `wait_for_all` without its peer
 * (`docs/internals/decisions/0022-resuming-alone.md`). The exhaustive model runs these same functions.
 */

export type ResumePolicy = 'never' | 'safe' | 'always';

/** Whether the arbitrator lists this node among those that were quorate last. */
export type ArbitratorListing = 'listed' | 'excluded' | 'unstored' | 'unknown';

/** The answer of a daemon outside the ring: whether its corosync.conf has this node's address. */
export type PeerAnswer = 'listed' | 'unlisted' | 'none';

/** What a node knows from its last time in a quorate partition. */
export type ResumeRecord = {
  readonly peer: string;
  /** A state directory with an earlier term has been restored, which makes the record void. */
  readonly term: number;
  /** True if the peer was down and has not been in a ring with this node since. */
  readonly isLast: boolean;
  /** True on at most one node of a pair without an arbitrator (`precedence.ts`). */
  readonly hasPrecedence?: boolean | undefined;
  /** Any value but `current` means that the peer may have run later. */
  readonly data: 'current' | 'unblocked' | 'forced';
  /** The policy on the peer's disk. */
  readonly peerPolicy: ResumePolicy;
  readonly keepsPeerOff: boolean;
  /** True for a while after a resumption that relied on this record alone. */
  readonly isRecent: boolean;
  /** See `view/rank.ts`. It counts only together with `isLast`. */
  readonly servedAloneAtMs?: number | undefined;
  /** True if the peer has answered `unlisted`, so this machine has been replaced or removed. */
  readonly isDismissed?: boolean | undefined;
  /** The timeout of the watchdog that the peer had promised when it went down. */
  readonly peerWatchdogMs?: number | undefined;
};

export type ResumeGround = 'same-boot' | 'arbitrator' | 'ran-last' | 'timeout';

export type ResumeFacts = {
  readonly policy: ResumePolicy;
  readonly record: ResumeRecord | undefined;
  /** True if the record is from this boot, and a peer that took over would have ended that boot. */
  readonly isSameBoot: boolean;
  readonly isPeerDown: boolean;
  readonly listing: ArbitratorListing;
  readonly hasArbitrator: boolean;
  /** True if this node is in standby or maintenance, so that it would start nothing in place of its peer. */
  readonly isTakenOut?: boolean | undefined;
  readonly isPeerAnswering: boolean;
  /** True if the peer is in maintenance, and fencing would cut its power. */
  readonly isPeerProtected: boolean;
  /** True if an administrator has told this daemon that the peer is down. */
  readonly isPeerConfirmed: boolean;
};

/** Returns the best reason for which a waiting node may resume, or undefined if it must wait for its peer. */
export function resumeGround(facts: ResumeFacts): ResumeGround | undefined {
  const { policy, record, isSameBoot, listing } = facts;
  if (policy === 'never' || record?.isDismissed === true) return undefined;
  if (record !== undefined && listing !== 'excluded') {
    if (isSameBoot) return 'same-boot';
    if (listing === 'listed') return 'arbitrator';
    if (outlastsReboot(record)) return 'ran-last';
  }
  return policy === 'always' && facts.isTakenOut !== true ? 'timeout' : undefined;
}

export type ResumeHold = 'peer-answers' | 'maintenance' | 'precedence';

/** Returns the reason why a node must not act on its ground yet, or undefined if it may. */
export function resumeHold(facts: ResumeFacts): ResumeHold | undefined {
  const ground = resumeGround(facts);
  if (!mustFenceToResume(facts, ground)) return undefined;
  // Within one boot, services may still be running, and an answer usually means that the ring is about to form.
  if (facts.isPeerAnswering && ground !== 'same-boot') return 'peer-answers';
  if (facts.isPeerProtected) return 'maintenance';
  return mustYieldToPeer(facts) ? 'precedence' : undefined;
}

/** A peer that was down stays down within one boot. */
export function mustFenceToResume(facts: ResumeFacts, ground: ResumeGround | undefined): boolean {
  const wasDown = facts.isPeerDown || facts.record?.isLast === true;
  return !(ground === 'same-boot' && wasDown) && !facts.isPeerConfirmed;
}

/**
 * Returns true if this node must not act on the ground `same-boot`, because its peer may do the same. Their waits end
 * at unrelated times, so no delay would keep them from switching each other off.
 */
function mustYieldToPeer(facts: ResumeFacts): boolean {
  const { policy, record, isSameBoot, isPeerDown, hasArbitrator } = facts;
  const isContested = isSameBoot && record?.isLast === false && !isPeerDown && !hasArbitrator;
  return policy === 'safe' && isContested && record.hasPrecedence !== true;
}

/**
 * Returns true if the record alone justifies resuming. A peer that does not know the policy would reboot this node
 * after `crm quorum unblock`, and this node would then take its own data for current.
 */
export function outlastsReboot({ isLast, peerPolicy, data }: ResumeRecord): boolean {
  return isLast && (peerPolicy !== 'never' || data !== 'current');
}

/** Returns the record of a node that ends its wait. Without a ground, an administrator has ended it. */
export function recordOnResuming(
  record: ResumeRecord,
  ground: ResumeGround | undefined,
): ResumeRecord {
  if (ground === 'same-boot' || ground === 'arbitrator') return record;
  // A second reboot in a row may be the work of a peer that believes that it ran last.
  if (ground === 'ran-last')
    return { ...record, isRecent: true, keepsPeerOff: record.keepsPeerOff || record.isRecent };
  const data = ground === 'timeout' ? 'forced' : 'unblocked';
  return { ...record, data, isLast: false, keepsPeerOff: true, isDismissed: undefined };
}

/** Returns true if the absent peer might start alone and fence this node if it were rebooted. */
export function mustKeepPeerOff(facts: ResumeFacts): boolean {
  return facts.record?.keepsPeerOff === true || (mayPeerTimeOut(facts) && !facts.hasArbitrator);
}

/** Returns true if the absent peer might resume without the changes that this node makes now. */
export function mayPeerResume(facts: ResumeFacts): boolean {
  const mayPeerBeLast =
    (facts.record?.data ?? 'current') !== 'current' && facts.listing !== 'listed';
  return mayPeerTimeOut(facts) || mayPeerBeLast || facts.listing === 'unstored';
}

export function mayPeerTimeOut({ policy, record }: ResumeFacts): boolean {
  return policy === 'always' || record?.peerPolicy === 'always';
}
