/** Relates a decision to the events that led to it, and matches its actions to the events that followed. */
import { milliseconds, nodeName } from '@holdfast/base';
import { describeOperation } from '@holdfast/transition';
import { logFieldsOf } from '../../host/daemon-log.ts';
import type { ClusterDecision, ClusterEvent, ClusterHistory } from './merge.ts';

export type DecisionStory = {
  /** The events since the previous decision was carried out. */
  readonly before: readonly ClusterEvent[];
  readonly effects: readonly {
    /** The action, such as `web start on haone` or `fence hatwo`. */
    readonly action: string;
    /** The action's result, or undefined if none was recorded. */
    readonly event: ClusterEvent | undefined;
  }[];
  /** Unrelated events that occurred while the decision was being carried out. */
  readonly meanwhile: readonly ClusterEvent[];
};

/** Events that precede a decision by more than this interval are considered unrelated to it. */
const BEFORE_MS_MAX = 10 * 60_000;

export function tellDecision(
  { decisions, events }: ClusterHistory,
  decision: ClusterDecision,
  actions: readonly string[],
): DecisionStory {
  const place = decisions.indexOf(decision);
  const previous = decisions[place - 1];
  const next = decisions[place + 1];
  const since = Math.max(causesSinceMs(previous, decision), decision.atMs - BEFORE_MS_MAX);
  // The long operations of a transition may finish after later decisions have been made.
  const until = Math.max(next?.atMs ?? Infinity, (decision.end?.atMs ?? 0) + 1);
  const after = events.filter(({ atMs }) => atMs >= decision.atMs && atMs < until);
  const caused = new Set<ClusterEvent>();
  const effects = actions.map((action) => {
    const event = after.find((each) => !caused.has(each) && isEndOf(action, each));
    if (event !== undefined) caused.add(event);
    return { action, event };
  });
  effects.sort((a, b) => (a.event?.atMs ?? Infinity) - (b.event?.atMs ?? Infinity) || 0);
  const endMs = decision.end?.atMs ?? decision.atMs;
  return {
    before: events.filter(({ atMs }) => atMs > since && atMs < decision.atMs),
    effects,
    meanwhile: after.filter((each) => each.atMs <= endMs && !caused.has(each)),
  };
}

/** Returns the end of the previous transition, or its start if it was still running when the decision was made. */
function causesSinceMs(previous: ClusterDecision | undefined, { atMs }: ClusterDecision): number {
  const endMs = previous?.end?.atMs;
  return endMs !== undefined && endMs <= atMs ? endMs : (previous?.atMs ?? 0);
}

const FENCE_END = /^fence-(confirmed|failed|withdrawn|stale)$/;

/** A decision stores its actions as labels, so the label is rebuilt from the event. */
function isEndOf(action: string, line: ClusterEvent): boolean {
  const { node, operation } = logFieldsOf(line);
  if (node === undefined) return false;
  if (operation === undefined) return FENCE_END.test(line.event) && action === `fence ${node}`;
  const intervalMs = milliseconds(operation.intervalMs);
  return action === describeOperation({ ...operation, intervalMs }, nodeName(node));
}
