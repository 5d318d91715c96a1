/** Reports the membership to the server, together with the heuristics result (T7.20, T7.27). */
import { type Instant, instantAfter, note, type Note } from '@holdfast/base';
import type { QdeviceClientEffect, QdeviceClientInput } from './protocol.ts';
import { sendConfiguration, sendMembership, sendQuorumList, sendRequest } from './requests.ts';
import type { QdeviceClientState } from './state.ts';

/** Sends a membership report, either immediately or after the heuristics have finished. */
export function beginReport(
  state: QdeviceClientState,
  { isFirst }: { readonly isFirst: boolean },
  out: QdeviceClientEffect[],
): void {
  state.report = { isFirst: isFirst || state.report?.isFirst === true };
  if (state.config.heuristics === undefined) report(state, out);
  else runHeuristics(state, out);
}

function report(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  if (state.report?.isFirst === true) sendConfiguration(state, 'initial-config', out);
  state.report = undefined;
  sendMembership(state, out);
  sendQuorumList(state, out);
}

export function runHeuristics(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  const { heuristics } = state.config;
  state.heuristicsAt = undefined;
  state.heuristicsRun += 1;
  if (heuristics === undefined) return;
  const timeoutMs = state.report === undefined ? heuristics.timeoutMs : heuristics.syncTimeoutMs;
  const { commands } = heuristics;
  out.push({ kind: 'run-heuristics', run: state.heuristicsRun, commands, timeoutMs });
}

/**
 * Handles a change to the heuristics after a reload. The new result is reported on the existing connection, so the
 * node keeps its vote.
 */
export function onHeuristicsChanged(state: QdeviceClientState, out: QdeviceClientEffect[]): void {
  const isOff = state.config.heuristics === undefined;
  if (isOff) {
    state.heuristics = undefined;
    state.heuristicsFailure = undefined;
  }
  if (state.phase.kind !== 'ready') return;
  runHeuristics(state, out);
  // Only a membership report can tell the server that there is no longer a heuristics result.
  if (isOff) report(state, out);
}

export function onHeuristics(
  state: QdeviceClientState,
  { run, failure }: QdeviceClientInput & { kind: 'heuristics' },
  now: Instant,
  out: QdeviceClientEffect[],
): void {
  const { config, phase, heuristics: before } = state;
  if (run !== state.heuristicsRun || phase.kind !== 'ready') return;
  const intervalMs = config.heuristics?.intervalMs;
  const heuristics = failure === undefined ? 'pass' : 'fail';
  state.heuristicsAt = intervalMs === undefined ? undefined : instantAfter(now, intervalMs);
  state.heuristics = heuristics;
  state.heuristicsFailure = failure;
  if (heuristics !== before) out.push(heuristicsNote(failure));
  if (state.report !== undefined) report(state, out);
  else if (heuristics !== before && !state.isYielding)
    sendRequest(state, (seq) => ({ kind: 'heuristics-change', seq, heuristics }), out);
}

function heuristicsNote(failure: string | undefined): Note {
  if (failure === undefined) return note('notice', 'qdevice-heuristics', 'heuristics passed');
  const text = `heuristics failed: ${failure}; in an even split, the arbitrator prefers the half whose heuristics pass`;
  return note('warning', 'qdevice-heuristics', text);
}
