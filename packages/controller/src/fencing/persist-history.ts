/** Writes the agreed fencing records to disk when they change. Every member does this. */
import { emitEffect } from '../emit-effects.ts';
import type { ControllerState } from '../state.ts';
import { formatFenceHistory } from './fence-history.ts';

export function persistFences(state: ControllerState): void {
  const { fences, proofs, departed } = state.replica;
  const { recordedOf: mark, fenceIncidents: incidents } = state;
  if (
    mark.fences === fences &&
    mark.proofs === proofs &&
    mark.departed === departed &&
    mark.incidents === incidents
  )
    return;
  state.recordedOf = { fences, proofs, departed, incidents };
  const text = formatFenceHistory(state.recordedOf);
  if (text === state.recorded) return;
  state.recorded = text;
  emitEffect(state, { kind: 'persist-fences', text });
}
