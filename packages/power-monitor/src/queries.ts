/**
 * Decides when each device is queried. Queries are read-only and do not count toward `pcmk_action_limit`, so they never
 * delay a fencing operation. No query is started on a device that the fencer is using.
 */
import { type CallId, callId, instant, type Instant, milliseconds } from '@holdfast/base';
import { fenceAgentAction } from '@holdfast/fencing';
import type { PowerMonitorState, PowerPath, PowerPeer, Silence, StepContext } from './state.ts';

export const QUERY_TIMEOUT_MS = milliseconds(10_000);

/** The time after which a report of no power is checked again, when a node without power would be silent. */
export const RECHECK_MS = 1000;

/** The time for which the devices of a silent node are queried, unless it is fenced sooner. */
const SILENCE_QUERIED_MS = 120_000;

/** The number of times that the interval of a failing program is doubled. */
const BACKOFF_STEPS_MAX = 5;

/** Queries and the fencer's runs share the driver's call numbers. Queries use the numbers from this one on. */
const FIRST_CALL = 2 ** 40;

export function isPowerQueryCall(call: CallId): boolean {
  return call >= FIRST_CALL;
}

export function baselineIntervalMs({ kind }: PowerPath): number {
  return kind === 'plugin' ? 10_000 : 60_000;
}

/** Starts the queries that are due, and returns the time at which the next one is due or times out. */
export function runQueries(turn: StepContext): Instant | undefined {
  let next = Infinity;
  for (const peer of turn.state.peers.values()) {
    for (const path of peer.isQueried ? [...peer.paths, ...peer.ownPaths] : []) {
      const dueAt = path.query === undefined ? queryDueAt(turn, peer, path) : Infinity;
      if (dueAt <= turn.now) startQuery(turn, path);
      next = Math.min(
        next,
        path.query === undefined ? dueAt : path.query.sentAt + QUERY_TIMEOUT_MS,
      );
    }
  }
  return next === Infinity ? undefined : instant(next);
}

function queryDueAt({ state, now }: StepContext, peer: PowerPeer, path: PowerPath): number {
  const { id } = path.device;
  if (state.busyDevices.includes(id)) return Infinity;
  const retryAt = state.denied.get(id)?.retryAt;
  const silence = state.silences.get(peer.id);
  if (silence !== undefined)
    return retryAt === undefined && isQueriedInSilence(state, peer, path)
      ? silenceDueAt(path, silence, now)
      : Infinity;
  // Fencing may switch off one of two power supplies while the node is still running.
  const isRunning = peer.isMember && !state.fenceTargets.includes(peer.name);
  return isRunning && path.target === peer.name
    ? Math.max(baselineDueAt(path), retryAt ?? -Infinity)
    : Infinity;
}

/** A device without a baseline can give no evidence, so it is not queried. */
export function isQueriedInSilence(
  state: PowerMonitorState,
  peer: PowerPeer,
  { device }: PowerPath,
): boolean {
  if (state.config.powerQueries !== 'evidence') return false;
  return peer.paths.some((path) => path.device === device && path.baseline !== undefined);
}

function silenceDueAt(
  { kind, lastSentAt, failures }: PowerPath,
  { since }: Silence,
  now: Instant,
): number {
  // The failure of a program may be a rejected login.
  if (now > since + SILENCE_QUERIED_MS || (kind === 'program' && failures > 0)) return Infinity;
  return (lastSentAt ?? -Infinity) + (kind === 'plugin' ? 250 : 1000);
}

function baselineDueAt(path: PowerPath): number {
  const { baseline, doubtedAt, lastSentAt, kind, failures } = path;
  if (doubtedAt !== undefined) return Math.max(doubtedAt, lastSentAt ?? doubtedAt) + RECHECK_MS;
  if (lastSentAt === undefined) return -Infinity;
  // Other agents do not distinguish a rejected login from other failures.
  const steps = kind === 'plugin' ? 0 : Math.min(failures, BACKOFF_STEPS_MAX);
  return (
    Math.max(lastSentAt, baseline?.receivedAt ?? lastSentAt) + baselineIntervalMs(path) * 2 ** steps
  );
}

function startQuery({ state, now, effects }: StepContext, path: PowerPath): void {
  const { device, target, kind } = path;
  const call = callId(FIRST_CALL + state.queries);
  state.queries += 1;
  path.query = { call, sentAt: now };
  path.lastSentAt = now;
  const { plug, parameters } = path.input;
  const run = {
    device: device.id,
    agent: device.agent,
    action: fenceAgentAction(device, 'status'),
    target,
    plug,
    parameters: kind === 'plugin' ? { ...parameters, pcmk_details: 'true' } : parameters,
    timeoutMs: QUERY_TIMEOUT_MS,
    isPowerQuery: true,
  } as const;
  effects.push({ kind: 'run-device', call, run });
}
