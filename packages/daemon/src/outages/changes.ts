/** Derives the changes of one service's record from its interruptions and its observed state. */
import type { ServiceState } from '@holdfast/crm-status';
import { findingsFrom } from '@holdfast/findings';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import { type CauseFacts, interruptionCause, observedCause, unknownCause } from './causes.ts';
import type { Change, Condition } from './history.ts';
import type { Interruption } from './timelines.ts';

export type ChangeFacts = CauseFacts & {
  readonly nowMs: number;
  /** Converts a monotonic time. */
  readonly wallOf: (at: number) => number;
  /** The previous observation. Times from another node's clock are believed only after it. */
  readonly observedAtMs: number;
  /** The end of the service's record. */
  readonly recordedUntilMs: number;
  /** The members' reports about the service's checks. */
  readonly checks: readonly Pick<ServiceCheckRecord, 'outage' | 'recovered'>[];
  /** When the service was first observed in its current state. */
  readonly enteredAtMs: number;
};

/** An older event is not the beginning of an outage. */
const DETECTION_MS_MAX = 300_000;

export function recordChanges(
  state: ServiceState,
  interruptions: readonly Interruption[],
  facts: ChangeFacts,
): readonly Change[] {
  const { nowMs, wallOf } = facts;
  const isDown = state.state === 'down';
  const { failedAtMs, passedAtMs } = checkTimes(facts);
  const changes = interruptions.flatMap((each): Change[] => {
    const { from, trigger, end } = each;
    // A stop that is intended becomes an outage only if the service is soon started again.
    if (end === undefined && !isDown) return [];
    const cause = trigger && interruptionCause(state.service.name, each, trigger, facts);
    const fromMs = Math.min(wallOf(from), trigger?.kind === 'failure' ? failedAtMs : Infinity);
    const isLast = each === interruptions.at(-1);
    const atMs = end && Math.max(wallOf(end.at), (isLast && passedAtMs) || -Infinity);
    return [
      ...(cause === undefined
        ? []
        : [{ atMs: fromMs, condition: downFrom(fromMs, cause), revises: true }]),
      ...(atMs === undefined ? [] : [{ atMs, condition: undefined }]),
    ];
  });
  const condition = observedCondition(state, facts);
  const atMs = condition === undefined ? (passedAtMs ?? nowMs) : nowMs;
  return [...changes, { atMs, condition }];
}

/** Returns when a check began to fail, or Infinity, and when it passed again since the previous observation. */
function checkTimes(facts: ChangeFacts): { failedAtMs: number; passedAtMs: number | undefined } {
  const { checks, nowMs, observedAtMs } = facts;
  const ended = checks.flatMap(({ recovered }) =>
    recovered !== undefined && recovered.atMs > observedAtMs ? recovered : [],
  );
  const failures = [...ended, ...checks.flatMap(({ outage }) => outage ?? [])];
  return {
    failedAtMs: earliestOf(
      failures.map(({ sinceMs }) => sinceMs),
      facts,
    ),
    passedAtMs:
      ended.length === 0 ? undefined : Math.min(nowMs, Math.max(...ended.map(({ atMs }) => atMs))),
  };
}

function earliestOf(times: readonly number[], { nowMs, recordedUntilMs }: ChangeFacts): number {
  const limitMs = Math.max(nowMs - DETECTION_MS_MAX, recordedUntilMs);
  return Math.min(...times.filter((ms) => ms >= limitMs));
}

function downFrom(fromMs: number, cause: string): Condition {
  return { kind: 'down', fromMs, cause };
}

function observedCondition(state: ServiceState, facts: ChangeFacts): Condition | undefined {
  const { nowMs, enteredAtMs } = facts;
  if (state.state === 'unknown') {
    const cause = unknownCause(state);
    return cause === undefined ? undefined : { kind: 'unknown', fromMs: nowMs, cause };
  }
  if (state.state !== 'down') return undefined;
  // Clients notice a failing check or link before the cluster does.
  const times = findingsFrom('down', state.findings).flatMap(({ code, sinceMs }) =>
    code === 'resource-down' ? [] : (sinceMs ?? []),
  );
  const fromMs = Math.min(nowMs, earliestOf([...times, enteredAtMs], facts));
  return downFrom(Math.round(fromMs), observedCause(state, facts));
}
