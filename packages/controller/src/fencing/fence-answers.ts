/** Responds exactly once to each operator request for fencing or a drill. */
import type { ControllerState } from '../state.ts';
import { answerOperatorRequest, refuseOperatorRequest } from '../configuration/proposals.ts';

/** Fails any requests from an earlier view that are not recorded in the current view. */
export function answerForgottenFences(state: ControllerState): void {
  if (state.view.kind !== 'agreed') return;
  for (const [id, waiting] of state.waiting) {
    if (waiting.kind === 'drilling' && waiting.view !== state.view.id) {
      const text = `the membership changed during the drill for ${waiting.target}; try again`;
      refuseOperatorRequest(state, id, 'lost', text);
      continue;
    }
    if (waiting.kind !== 'fencing' || waiting.view === state.view.id) continue;
    if (state.replica.fences.some((each) => each.id === id)) continue;
    const text = `the membership changed while fencing of ${waiting.target} was pending; check whether it was fenced, and try again if not`;
    refuseOperatorRequest(state, id, 'lost', text);
  }
}

/** Responds to operators whose fencing requests have finished, regardless of the result. */
export function answerFences(state: ControllerState): void {
  for (const [id, waiting] of state.waiting) {
    if (waiting.kind !== 'fencing') continue;
    const entry = state.replica.fences.find((each) => each.id === id);
    if (entry === undefined || entry.state === 'pending') continue;
    switch (entry.state) {
      case 'done': {
        const text = entry.action === 'on' ? `${entry.target} is powered on` : entry.detail;
        answerOperatorRequest(state, id, { kind: 'outcome', text });
        break;
      }
      case 'failed':
        refuseOperatorRequest(
          state,
          id,
          'refused',
          `fencing ${entry.target} failed: ${entry.detail}`,
        );
        break;
      case 'withdrawn': {
        const text = `${entry.target} was not fenced: ${entry.detail}`;
        refuseOperatorRequest(state, id, 'refused', text);
        break;
      }
    }
  }
}
