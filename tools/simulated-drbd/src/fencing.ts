/**
 * Fences a lost peer.
 *
 * With `fencing resource-and-stonith`, a primary acknowledges no write between the loss of its peer and the success
 * of the fence-peer handler. Otherwise the peer, whose disk still appears to be up to date, could be promoted without
 * writes that were acknowledged in that interval.
 */
import { divergeFromPeer } from './generations.ts';
import { type DrbdState, log, setDisk, setPeerDisk, type Step } from './state.ts';

/** The exit codes of the fence-peer handler that DRBD accepts. */
export const FENCE_PEER_EXIT = {
  inconsistent: 3,
  outdated: 4,
  unreachable: 5,
  primary: 6,
  fenced: 7,
} as const;

/** Returns true if the peer must be fenced before this node may write. */
export function needsFencing({ fencing, peerDisk }: DrbdState): boolean {
  return fencing !== 'dont-care' && peerDisk === 'DUnknown';
}

export function callFencePeer(step: Step): void {
  const { state } = step;
  state.fenceCalls += 1;
  state.fenceCall = state.fenceCalls;
  if (state.config.injectedBug === 'promote-outdated')
    onFencePeerExited(step, state.fenceCall, FENCE_PEER_EXIT.outdated);
  else step.effects.push({ kind: 'fence-peer', id: state.fenceCall });
}

export function onFencePeerExited(step: Step, id: number, code: number): void {
  const { state } = step;
  // If the nodes have reconnected since the call, the result describes a state that no longer exists.
  if (id !== state.fenceCall) return;
  state.fenceCall = undefined;
  log(step, `the fence-peer handler exited with code ${code}`);
  if (code === FENCE_PEER_EXIT.primary && state.role === 'Secondary') setDisk(state, 'Outdated');
  if (!isPeerExcluded(state, code)) return;
  setPeerDisk(state, code === FENCE_PEER_EXIT.inconsistent ? 'Inconsistent' : 'Outdated');
  if (state.disk === 'Consistent') setDisk(state, 'UpToDate');
  if (state.role === 'Primary') divergeFromPeer(state);
  state.isSuspended = false;
}

/** Resumes I/O without the handler. The state of the peer's disk remains unknown. */
export function resumeIo(state: DrbdState): void {
  if (state.isSuspended) divergeFromPeer(state);
  state.isSuspended = false;
}

function isPeerExcluded({ disk }: DrbdState, code: number): boolean {
  // An unreachable peer may have newer data than a disk that is merely consistent.
  if (code === FENCE_PEER_EXIT.unreachable) return disk === 'UpToDate';
  const { inconsistent, outdated, fenced } = FENCE_PEER_EXIT;
  return code === inconsistent || code === outdated || code === fenced;
}
