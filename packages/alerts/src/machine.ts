/**
 * State machine that dispatches calls to alert programs. Each recipient has its own limit on concurrent calls, so
 * hung calls do not delay other recipients.
 *
 * After a temporary failure, the recipient's queue pauses. It then runs one call at a time, oldest first, until it is
 * empty, so that the news of a recovery cannot arrive before the news of the failure.
 */
import {
  ALERT_EXIT_TEMPORARY,
  type EpochMs,
  formatDuration,
  type NodeName,
  note,
  type Note,
} from '@holdfast/base';
import type { CibAlert } from '@holdfast/cib';
import { type AlertCall, alertCallsFor, type AlertMoment, callsOfAlert } from './calls.ts';
import type { AlertEvent } from './event.ts';

/** The result of an alert program. */
export type AlertCallEnd =
  | { readonly kind: 'exited'; readonly code: number; readonly words: string }
  | { readonly kind: 'timed-out' }
  /** `what` is a clause that follows the alert's name in the log message. */
  | { readonly kind: 'failed'; readonly what: string };

export type AlertInput =
  | {
      readonly kind: 'event';
      readonly event: AlertEvent;
      readonly alerts: readonly CibAlert[];
      readonly at: EpochMs;
    }
  | { readonly kind: 'ended'; readonly call: AlertCall; readonly end: AlertCallEnd }
  | { readonly kind: 'call'; readonly call: AlertCall }
  | { readonly kind: 'resume'; readonly call: AlertCall }
  /** The alert was changed or deleted, so its earlier calls must not be retried. */
  | { readonly kind: 'changed'; readonly alert: string };

/** The driver must respond to each `call-alert` with one `ended` input, and to each `pause` with one `resume`. */
export type AlertEffect =
  | { readonly kind: 'call-alert'; readonly call: AlertCall }
  | { readonly kind: 'pause'; readonly call: AlertCall; readonly delayMs: number }
  | Note;

/** The calls of one alert program for one recipient. */
type AlertQueue = {
  readonly alert: string;
  running: number;
  readonly waiting: AlertCall[];
  dropped: number;
  /** The number of pauses since a call last left the queue, or undefined if no call has had to be retried. */
  pauses?: number | undefined;
  pausedBy?: AlertCall | undefined;
  /** Calls up to this sequence number were made with an earlier configuration. */
  outdatedUpTo: number;
};

export type AlertState = {
  readonly version: string;
  sequence: number;
  readonly queues: Map<string, AlertQueue>;
};

const RUNNING_MAX = 20;
const WAITING_MAX = 500;
const PAUSE_MS = { first: 2000, most: 60_000 };
/** The oldest call is given up after about a day, in case the receiver fails on that event only. */
const PAUSES_MAX = 1440;
/** These programs exceed a timeout only if the receiver is silent. */
const NETWORK_PROGRAM = /(^|\/)alert_(smtp|webhook)$/;

export function newAlertState(version: string): AlertState {
  return { version, sequence: 0, queues: new Map() };
}

export function stepAlerts(state: AlertState, input: AlertInput): readonly AlertEffect[] {
  switch (input.kind) {
    case 'event': {
      const { event, alerts, at } = input;
      return eventAlertCalls(state, alerts, event, at).flatMap((call) => begin(state, call));
    }
    case 'call':
      return begin(state, input.call);
    case 'ended':
      return onCallEnded(state, input.call, input.end);
    case 'resume': {
      const queue = state.queues.get(alertQueueKey(input.call));
      if (queue?.pausedBy !== input.call) return [];
      queue.pausedBy = undefined;
      return advance(state, queue, input.call);
    }
    case 'changed':
      discardRetries(state, input.alert);
      return [];
  }
}

/** Identifies the alert and the recipient. */
export function alertQueueKey({ alert, recipient }: AlertCall): string {
  return `${alert} ${recipient}`;
}

function begin(state: AlertState, call: AlertCall): readonly AlertEffect[] {
  const queue = state.queues.get(alertQueueKey(call)) ?? {
    alert: call.alert,
    running: 0,
    waiting: [],
    dropped: 0,
    outdatedUpTo: 0,
  };
  state.queues.set(alertQueueKey(call), queue);
  return [...enqueue(queue, call), ...advance(state, queue, call)];
}

function enqueue(queue: AlertQueue, call: AlertCall): readonly AlertEffect[] {
  const { waiting } = queue;
  waiting.splice(waiting.findLastIndex(({ sequence }) => sequence < call.sequence) + 1, 0, call);
  if (waiting.length <= WAITING_MAX) return [];
  waiting.shift();
  queue.dropped += 1;
  if (queue.dropped > 1) return [];
  const text = `${nameOf(call)} is failing or too slow: ${WAITING_MAX} events are queued; the oldest will be dropped`;
  return [note('warning', 'alert-dropped', text)];
}

export function isTemporaryAlertFailure({ path }: AlertCall, end: AlertCallEnd): boolean {
  return end.kind === 'exited'
    ? end.code === ALERT_EXIT_TEMPORARY
    : end.kind === 'timed-out' && NETWORK_PROGRAM.test(path);
}

/** Returns true if another member may repeat the call: its receiver may admit that one, or its disk may work. */
export function isRelayableAlertFailure(call: AlertCall, end: AlertCallEnd): boolean {
  if (end.kind === 'failed' || isTemporaryAlertFailure(call, end)) return true;
  return end.kind === 'exited' && end.code !== 0 && NETWORK_PROGRAM.test(call.path);
}

function onCallEnded(
  state: AlertState,
  call: AlertCall,
  end: AlertCallEnd,
): readonly AlertEffect[] {
  const queue = state.queues.get(alertQueueKey(call));
  if (queue === undefined) return [];
  queue.running -= 1;
  const { pauses = 0 } = queue;
  if (
    !isTemporaryAlertFailure(call, end) ||
    call.sequence <= queue.outdatedUpTo ||
    pauses >= PAUSES_MAX
  ) {
    queue.pauses &&= 0;
    return [...endNotes(call, end, ''), ...advance(state, queue, call)];
  }
  const notes = [
    ...(pauses === 0 ? endNotes(call, end, '; it will be retried') : []),
    ...enqueue(queue, call),
  ];
  if (queue.pausedBy !== undefined) return notes;
  queue.pausedBy = call;
  queue.pauses = pauses + 1;
  return [
    ...notes,
    { kind: 'pause', call, delayMs: Math.min(PAUSE_MS.most, PAUSE_MS.first * 2 ** pauses) },
  ];
}

/** Starts as many calls as the queue allows, or removes the queue if it is empty. */
function advance(
  { queues }: AlertState,
  queue: AlertQueue,
  last: AlertCall,
): readonly AlertEffect[] {
  if (queue.pausedBy !== undefined) return [];
  const limit = queue.pauses === undefined ? RUNNING_MAX : 1;
  const calls = queue.waiting.splice(0, Math.max(0, limit - queue.running));
  queue.running += calls.length;
  if (queue.running > 0) return calls.map((call) => ({ kind: 'call-alert', call }));
  queues.delete(alertQueueKey(last));
  if (queue.dropped === 0) return [];
  const text = `${nameOf(last)} has caught up; ${queue.dropped} events were dropped`;
  return [note('warning', 'alert-dropped', text)];
}

function discardRetries({ queues, sequence }: AlertState, alert: string): void {
  for (const [key, queue] of queues) {
    if (queue.alert !== alert) continue;
    queue.outdatedUpTo = sequence;
    if (queue.pauses !== undefined) queue.waiting.length = 0;
    queue.pauses = undefined;
    queue.pausedBy = undefined;
    if (queue.running === 0) queues.delete(key);
  }
}

function nameOf({ alert, recipient, path }: AlertCall): string {
  return `alert ${alert} (${path})${recipient === '' ? '' : ` for ${recipient}`}`;
}

function endNotes(call: AlertCall, end: AlertCallEnd, suffix: string): readonly Note[] {
  const what = alertFailureText(call, end);
  return what === undefined
    ? []
    : [note('warning', 'alert-failed', `${nameOf(call)} ${what}${suffix}`)];
}

/**
 * Returns a description of the failure as a clause whose subject is the program, or undefined if the program
 * succeeded.
 */
export function alertFailureText(call: AlertCall, end: AlertCallEnd): string | undefined {
  switch (end.kind) {
    case 'exited': {
      const { code, words } = end;
      return code === 0 ? undefined : `exited with code ${code}${words === '' ? '' : `: ${words}`}`;
    }
    case 'timed-out':
      return `was killed after exceeding its timeout of ${formatDuration(call.timeoutMs)}`;
    case 'failed':
      return end.what;
  }
}

/**
 * Returns the calls for `crm alert test`. They deliver a node event that is marked as a test, regardless of which
 * events the alert selects.
 */
export function testAlertCalls(
  state: AlertState,
  alert: CibAlert,
  self: { readonly node: NodeName; readonly nodeId: string },
  at: EpochMs,
): readonly AlertCall[] {
  const event = { kind: 'node', ...self, state: 'member (test alert)' } as const;
  return callsOfAlert(alert, event, momentOf(state, at));
}

/** Returns the calls for an event, without queuing them. */
export function eventAlertCalls(
  state: AlertState,
  alerts: readonly CibAlert[],
  event: AlertEvent,
  at: EpochMs,
): readonly AlertCall[] {
  return alertCallsFor(alerts, event, momentOf(state, at));
}

function momentOf(state: AlertState, at: EpochMs): AlertMoment {
  const nextSequence = (): number => {
    state.sequence += 1;
    return state.sequence;
  };
  return { at, version: state.version, nextSequence };
}
