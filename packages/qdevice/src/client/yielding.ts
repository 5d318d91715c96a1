/**
 * Lets the other half of a split have the vote (`docs/internals/decisions/0039-yielding.md`).
 *
 * A yielding node reports failed heuristics with its new membership. Every server then prefers the other half if that
 * is connected, and grants the vote as usual if it is not. No timeout changes.
 *
 * Invariant: within one partition, the reported result only improves, and only after the vote has been granted. The
 * server therefore never has a new reason to move the vote. A node that kept yielding would lose the vote to a
 * returning peer that it may already be fencing.
 */
import { note } from '@holdfast/base';
import type { QdeviceClientConfig, QdeviceClientEffect } from './protocol.ts';
import { sendMembership } from './requests.ts';
import { isWholeCluster, type QdeviceClientState } from './state.ts';

/** `2nodelms` does not wait for the reports of both nodes, so a result that has just changed can make it refuse both. */
export function canYieldVote({ algorithm }: QdeviceClientConfig): boolean {
  return algorithm === 'ffsplit' || algorithm === 'lms';
}

/** Must be called for each new ring. `reason` is set if the whole cluster has just split and this node should yield. */
export function updateYielding(
  state: QdeviceClientState,
  reason: string | undefined,
  out: QdeviceClientEffect[],
): void {
  if (isWholeCluster(state)) state.isYielding = false;
  else if (reason !== undefined && canYieldVote(state.config)) {
    state.isYielding = true;
    const text = `this node ${reason}, so it reports failed heuristics to let its peer have the arbitrator's vote`;
    out.push(note('notice', 'qdevice-heuristics', text));
  }
}

export function endYieldingIfGranted(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  if (!state.isYielding || state.vote !== 'ack') return;
  state.isYielding = false;
  sendMembership(state, out);
}
