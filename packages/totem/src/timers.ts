/** Handles timer expiration (T1.13, T1.29, T1.54–T1.56). */
import type { NodeId } from '@holdfast/base';
import { detectMerges, enterGather, onConsensusTimeout } from './gather.ts';
import { formingWait, repeatJoin } from './send-join.ts';
import type { RingMessage } from './message.ts';
import { forwardToken } from './operational.ts';
import { setRingTimer, nextRingMember, emitNote, unicastRingMessage } from './outbox.ts';
import type { RingState, RingTimers } from './state.ts';
import { askForVersions } from './version-negotiation.ts';

export function expireRingTimers(state: RingState): void {
  for (const name of ['hold', 'retransmit', 'join', 'consensus', 'token', 'merge'] as const) {
    const at = state.timers[name];
    if (at === undefined || at > state.now) continue;
    state.timers[name] = undefined;
    onTimer(state, name);
  }
}

function onTimer(state: RingState, name: keyof RingTimers): void {
  const { phase } = state;
  switch (name) {
    case 'hold':
      if (phase.kind === 'operational' && phase.isHolding) forwardToken(state, phase);
      return;
    case 'retransmit':
      repeatToken(state);
      return;
    case 'join':
      if (phase.kind !== 'gather') return;
      repeatJoin(state);
      askForVersions(state);
      return;
    case 'consensus':
      if (phase.kind === 'gather') onConsensusTimeout(state);
      return;
    case 'token':
      onTokenLoss(state);
      return;
    case 'merge':
      detectMerges(state);
      return;
  }
}

/** Retransmits the token, because the next member may not have received it (T1.29). */
function repeatToken(state: RingState): void {
  const repetition = toRepeat(state);
  if (repetition === undefined) return;
  state.counters.tokensRepeated += 1;
  const isAtWork = state.phase.kind === 'operational';
  setRingTimer(state, 'retransmit', isAtWork ? state.config.tokenRetransmitMs : formingWait(state));
  unicastRingMessage(
    state,
    nextRingMember(repetition.members, state.config.self),
    repetition.message,
  );
}

type Repetition = { readonly members: readonly NodeId[]; readonly message: RingMessage };

function toRepeat(state: RingState): Repetition | undefined {
  const { phase } = state;
  switch (phase.kind) {
    case 'operational': {
      const { sent } = phase.rotation;
      if (sent === undefined || phase.isHolding) return undefined;
      return { members: state.members, message: sent };
    }
    case 'recovery': {
      const message = phase.recovery.rotation.sent ?? state.commitSent;
      return message === undefined ? undefined : { members: phase.recovery.members, message };
    }
    case 'commit':
      return { members: phase.members, message: phase.sent };
    case 'gather':
    case 'stopped':
      return undefined;
  }
}

/** Handles an expired token timer before any input that arrives at the same time. */
export function expireToken(state: RingState): void {
  const { token } = state.timers;
  if (token === undefined || token > state.now) return;
  state.timers.token = undefined;
  onTokenLoss(state);
}

function onTokenLoss(state: RingState): void {
  state.counters.tokenLosses += 1;
  if (state.phase.kind === 'gather') {
    onConsensusTimeout(state);
    if (state.timers.token !== undefined) enterGather(state, 'the agreed ring did not form');
    return;
  }
  if (state.phase.kind === 'operational')
    emitNote(state, 'notice', 'token-lost', 'the token was lost: a member is not responding');
  enterGather(state, 'the token was lost');
}
