/** Determines whether the vote of the quorum device lets an absent node start by itself. */
import type { ControllerState } from '../state.ts';
import { hasPreviousRelease } from './previous-release.ts';

export function mayPeerStartAlone(state: ControllerState): boolean {
  const { letsStartAlone = false, isWaitImplied = false } = state.config.quorumDevice ?? {};
  return letsStartAlone || (isWaitImplied && hasPreviousRelease(state));
}
