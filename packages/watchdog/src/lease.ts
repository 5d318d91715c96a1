/**
 * Computes the lease that the daemon grants to the watchdog keeper. The lease is reevaluated on every heartbeat. The
 * main loop calls this module with a fresh response from the ring thread, so each call proves that both the main loop
 * and the ring thread are running.
 */
import { type Instant, instant, type Milliseconds, note, type Note } from '@holdfast/base';

/**
 * The rights of a node's partition. `lost`: the partition must not run resources. `allowed`: the partition may run
 * resources, but nodes outside it may declare this node dead. `vouched`: the partition may run resources, no node
 * outside it can continue without this node, and this node is not being fenced.
 */
export type WatchdogPartitionRights = 'lost' | 'allowed' | 'vouched';

/**
 * `idle` means that, since startup, this node has neither been in a partition that may run resources nor started any
 * resources. Such a node cannot endanger the cluster, and a reset would only prevent it from making contact with its
 * peers, which boot at different times after a power outage.
 */
export type Lease = WatchdogPartitionRights | 'idle';

export type LeaseInput = {
  /**
   * Whether the token is circulating and the members have agreed on a view and counted its votes. After a stall, the
   * ring checks its token timeout before it responds, so this value is current.
   */
  readonly isAgreed: boolean;
  /** The partition rights in the agreed view. */
  readonly rights: WatchdogPartitionRights;
  /** Whether the arbitrator's vote, on which `rights` depends, may have moved to another partition. */
  readonly hasVoteExpired?: boolean;
  /** The current timeouts, which a reload may change. */
  readonly times: LeaseTimes;
};

export type LeaseTimes = {
  /**
   * Time allowed for a new ring to form. The other nodes wait at least this long before they consider this node lost
   * (`consensus` in corosync.conf(5)).
   */
  readonly consensusMs: Milliseconds;
};

export type LeaseState = {
  /** The partition rights in the last agreed view, and the time at which that view was last seen. */
  rights: WatchdogPartitionRights;
  agreedAt: Instant;
  /** Whether the node is no longer idle. */
  matters: boolean;
  /** Whether the warning that the watchdog is no longer being fed has been logged. */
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

/** Returns the lease that applies at `now`. */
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

/** Tasks that can make a resource active. */
const BEGINS: ReadonlySet<string> = new Set(['start', 'promote', 'migrate_from']);

/** Call this before running an agent. The node is no longer idle once it starts a resource. */
export function endIdleLease(state: LeaseState, task: string): LeaseEffect[] {
  if (state.matters || !BEGINS.has(task)) return [];
  state.matters = true;
  return give(state, state.rights, false);
}

/** Emits the lease. Loss of quorum is logged, but a ring that is still forming is not. */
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
    const text = 'this node is allowed to run resources again: the watchdog is being fed';
    effects.push(note('notice', 'watchdog-fed', text));
  }
  return effects;
}
