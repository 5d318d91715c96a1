/**
 * Gives a daemon that has just started one token timeout to find the other nodes.
 *
 * A daemon first forms a ring of its own. In the moment before that ring merges with the running cluster, the daemon
 * would otherwise fence a healthy peer if it has quorum, or stop its own healthy resources if it does not.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { isCibNodeDaemonStopped } from '@holdfast/cib';
import type { ControllerState } from '../state.ts';
import { absentNodeNames } from '../view/votes.ts';

/** Begins or ends the wait. It ends early when no node is left to look for, or when a more senior member is the DC. */
export function trackStartupWait(state: ControllerState, now: Instant): void {
  const { view, config, replica, scheduling } = state;
  if (view.kind !== 'agreed' || scheduling.startupWait === 'over') return;
  const until =
    scheduling.startupWait ?? instantAfter(now, config.ringTimes?.tokenMs ?? milliseconds(0));
  const isAnyMissing = absentNodeNames(state).some(
    (name) => !isCibNodeDaemonStopped(replica.nodes.get(name)),
  );
  scheduling.startupWait =
    now < until && isAnyMissing && replica.seniority[0] === config.self ? until : 'over';
}
