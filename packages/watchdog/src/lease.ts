/**
 * The daemon's half of the watchdog: what it may vouch for, looked at again at every beat. It is called
 * from the main loop with what the ring's thread has just answered, so that a call is itself the proof
 * that both turn.
 */
import { type Instant, instant, type Milliseconds, note, type Note } from '@holdfast/base';

/**
 * What a node's partition may do. `lost`: run nothing. `allowed`: run resources, but somebody outside
 * may take this node for dead. `vouched`: run them, and nobody outside can go on without this node.
 */
export type WatchdogPartitionRights = 'lost' | 'allowed' | 'vouched';

/**
 * `idle`: since its start this node was in no partition that may run anything, and has started nothing.
 * Nobody is to be protected from it, and a reset would only keep it from meeting the others: after a
 * power cut hosts boot at different times.
 */
export type Lease = WatchdogPartitionRights | 'idle';

export type LeaseInput = {
  /**
   * The ring's token goes round, and its members have agreed on a view and counted its votes. A ring that
   * was asked after a standstill has looked at its token's time first, so that its answer holds.
   */
  readonly isAgreed: boolean;
  /** Of that view. */
  readonly rights: WatchdogPartitionRights;
  /** The arbitrator's vote, on which those rights depended, may have moved to another partition. */
  readonly hasVoteExpired?: boolean;
  /** As they are now: a reload may change them. */
  readonly times: LeaseTimes;
};

export type LeaseTimes = {
  /**
   * How long a ring may take to form anew: what the others wait at least before they believe that
   * this node is lost (corosync.conf(5), `consensus`).
   */
  readonly consensusMs: Milliseconds;
};

export type LeaseState = {
  /** Of the last agreed view, and when it was seen last. */
  rights: WatchdogPartitionRights;
  agreedAt: Instant;
  /** It is not idle any more. */
  matters: boolean;
  /** That its watchdog is not fed. */
  hasTold: boolean;
};

export type LeaseEffect = { readonly kind: 'lease'; readonly lease: Lease } | Note;

export function newLeaseState(): LeaseState {
  return {
    rights: 'lost',
    agreedAt: instant(0),
    matters: false,
    hasTold: false,
  };
}

/** What this node may be kept alive for at `now`. */
export function renewLease(state: LeaseState, look: LeaseInput, now: Instant): LeaseEffect[] {
  if (look.isAgreed) {
    state.rights = look.rights;
    state.agreedAt = now;
    state.matters ||= look.rights !== 'lost';
  }
  const isStale =
    now - state.agreedAt > look.times.consensusMs ||
    (!look.isAgreed && look.hasVoteExpired === true);
  return give(state, isStale ? 'lost' : state.rights, isStale);
}

/** Tasks after which a resource may be active that was not. */
const BEGINS: ReadonlySet<string> = new Set(['start', 'promote', 'migrate_from']);

/** To be called before an agent is run: from the first start on this node matters. */
export function endIdleLease(state: LeaseState, task: string): LeaseEffect[] {
  if (state.matters || !BEGINS.has(task)) return [];
  state.matters = true;
  return give(state, state.rights, false);
}

/** Lost quorum is logged; a ring that is still forming is not. */
function give(
  state: LeaseState,
  standing: WatchdogPartitionRights,
  isStale: boolean,
): LeaseEffect[] {
  const given: Lease = state.matters ? standing : 'idle';
  const effects: LeaseEffect[] = [{ kind: 'lease', lease: given }];
  if (given === 'lost' && !isStale && !state.hasTold) {
    state.hasTold = true;
    const text =
      'this partition has no quorum: the watchdog is no longer being fed and will reset this machine unless quorum returns in time';
    effects.push(note('critical', 'watchdog-starved', text));
  }
  if (given !== 'lost' && state.hasTold) {
    state.hasTold = false;
    const text = 'this node may run resources again: the watchdog is being fed';
    effects.push(note('notice', 'watchdog-fed', text));
  }
  return effects;
}
