/**
 * State machine that dispatches calls to alert programs. Each recipient has its own limit on concurrent calls, so
 * hung calls do not delay other recipients.
 */
import { type EpochMs, formatDuration, type NodeName, note, type Note } from '@holdfast/base';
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
  | { readonly kind: 'ended'; readonly call: AlertCall; readonly end: AlertCallEnd };

/** The driver must respond to each `call-alert` with exactly one `ended` input. */
export type AlertEffect = { readonly kind: 'call-alert'; readonly call: AlertCall } | Note;

/** The calls of one alert program for one recipient. */
type AlertQueue = { running: number; readonly waiting: AlertCall[]; dropped: number };

export type AlertState = {
  readonly version: string;
  sequence: number;
  readonly queues: Map<string, AlertQueue>;
};

const RUNNING_MAX = 20;
const WAITING_MAX = 500;

export function newAlertState(version: string): AlertState {
  return { version, sequence: 0, queues: new Map() };
}

export function stepAlerts(state: AlertState, input: AlertInput): readonly AlertEffect[] {
  switch (input.kind) {
    case 'event': {
      const { event, alerts, at } = input;
      return alertCallsFor(alerts, event, momentOf(state, at)).flatMap((call) =>
        begin(state, call),
      );
    }
    case 'ended':
      return [...endNotes(input.call, input.end), ...beginNextCall(state, input.call)];
  }
}

function queueKey({ alert, recipient }: AlertCall): string {
  return `${alert} ${recipient}`;
}

function begin({ queues }: AlertState, call: AlertCall): readonly AlertEffect[] {
  const queue = queues.get(queueKey(call)) ?? { running: 0, waiting: [], dropped: 0 };
  queues.set(queueKey(call), queue);
  if (queue.running < RUNNING_MAX) {
    queue.running += 1;
    return [{ kind: 'call-alert', call }];
  }
  if (queue.waiting.length < WAITING_MAX) {
    queue.waiting.push(call);
    return [];
  }
  queue.dropped += 1;
  if (queue.dropped > 1) return [];
  const text = `${nameOf(call)} is too slow: ${RUNNING_MAX} calls are running and ${WAITING_MAX} are queued; further events will be dropped`;
  return [note('warning', 'alert-dropped', text)];
}

function beginNextCall({ queues }: AlertState, ended: AlertCall): readonly AlertEffect[] {
  const queue = queues.get(queueKey(ended));
  if (queue === undefined) return [];
  const next = queue.waiting.shift();
  if (next !== undefined) return [{ kind: 'call-alert', call: next }];
  queue.running -= 1;
  if (queue.running > 0) return [];
  queues.delete(queueKey(ended));
  if (queue.dropped === 0) return [];
  const text = `${nameOf(ended)} has caught up; ${queue.dropped} events were dropped`;
  return [note('warning', 'alert-dropped', text)];
}

function nameOf({ alert, recipient, path }: AlertCall): string {
  return `alert ${alert} (${path})${recipient === '' ? '' : ` for ${recipient}`}`;
}

function endNotes(call: AlertCall, end: AlertCallEnd): readonly Note[] {
  const what = alertFailureText(call, end);
  return what === undefined ? [] : [note('warning', 'alert-failed', `${nameOf(call)} ${what}`)];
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

function momentOf(state: AlertState, at: EpochMs): AlertMoment {
  const nextSequence = (): number => {
    state.sequence += 1;
    return state.sequence;
  };
  return { at, version: state.version, nextSequence };
}
