/** Writes the agreed fencing records to disk when they change. Every member does this. */
import { emitEffect } from '../emit-effects.ts';
import type { ControllerState } from '../state.ts';
import { formatFenceHistory } from './fence-history.ts';

export function persistFences(state: ControllerState): void {
  const { fences, proofs, departed } = state.replica;
  const mark = state.recordedOf;
  if (mark.fences === fences && mark.proofs === proofs && mark.departed === departed) return;
  state.recordedOf = { fences, proofs, departed };
  const text = formatFenceHistory(state.replica);
  if (text === state.recorded) return;
  state.recorded = text;
  emitEffect(state, { kind: 'persist-fences', text });
}
