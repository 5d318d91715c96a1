/** Builds the timeline lanes for nodes. Each node is shown as a member, in standby, as lost, as off, or as unknown. */
import { logFieldsOf } from '../../../host/daemon-log.ts';
import type { ReportWindow } from '../../report/time-window.ts';
import type { ClusterEvent } from '../merge.ts';
import { isBeforeJoin, membersOf, unobservedChanges } from './restarts.ts';
import {
  type TimelineChange,
  type TimelineLane,
  type TimelineSubjects,
  timelineSpans,
} from './states.ts';

/** Two partitions detect a split within this interval of each other. */
const APART_MS = 5000;

type StandbyChange = { readonly atMs: number; readonly text: string; readonly isStandby: boolean };

export function nodeLanes(
  events: readonly ClusterEvent[],
  { nodes, fences }: TimelineSubjects,
  window: ReportWindow,
  gathers: readonly ClusterEvent[],
): readonly TimelineLane[] {
  const views = events.flatMap((event) => {
    const members = membersOf(event);
    return members === undefined ? [] : [{ ...event, members }];
  });
  return nodes.map(({ name, id, isOnline, isStandby = false }) => {
    const isAlive = (atMs: number): boolean =>
      views.some(
        (view) =>
          view.nodes.includes(name) &&
          view.members.includes(name) &&
          Math.abs(view.atMs - atMs) <= APART_MS,
      );
    const changes = events.flatMap((event): readonly TimelineChange[] => {
      const { atMs, text } = event;
      const members = membersOf(event);
      if (members?.includes(name) === true) return [{ atMs, state: 'up', text }];
      if (members !== undefined)
        return isAlive(atMs) || isBeforeJoin(events, event, name)
          ? []
          : [{ atMs, state: 'down', text }];
      const { node, isOff = event.event === 'goodbye' } = logFieldsOf(event);
      return node === name && isOff ? [{ atMs, state: 'off', text }] : [];
    });
    const [earliest] = changes;
    const hasJustBegun = events.some(
      (line) =>
        line.atMs <= (earliest?.atMs ?? 0) &&
        (line.event === 'start' ||
          (line.event === 'link-up' && String(logFieldsOf(line).peerId) === id)),
    );
    const wasUp = earliest === undefined ? isOnline : !hasJustBegun;
    const first = wasUp ? { state: 'up', text: `${name} is a member` } : undefined;
    const marks = events
      .filter((line) => line.event === 'fence-failed' && logFieldsOf(line).node === name)
      .map(({ atMs, text }) => ({ atMs, text }));
    const start = first === undefined ? [] : [{ ...first, atMs: window.fromMs }];
    const known = [...changes, ...unobservedChanges(events, fences, name)].sort(
      (a, b) => a.atMs - b.atMs,
    );
    const all = withStandby(
      withSilence([...start, ...keepOff(known)], gathers, name),
      standbyChanges(events, name),
      isStandby,
    );
    return { kind: 'node', name, spans: timelineSpans(all, undefined, window), marks };
  });
}

/** An outage begins with the last token, which can be long before the others declare the node lost. */
function withSilence(
  changes: readonly TimelineChange[],
  gathers: readonly ClusterEvent[],
  name: string,
): readonly TimelineChange[] {
  return changes.flatMap((change, index) => {
    const before = changes[index - 1];
    if (before?.state !== 'up' || change.state === 'up' || change.state === 'unknown')
      return change;
    const gather = gathers.findLast(
      ({ atMs, node }) => node !== name && atMs > before.atMs && atMs <= change.atMs,
    );
    const silentMs = gather && logFieldsOf(gather).silentMs;
    if (gather === undefined || silentMs === undefined) return change;
    const atMs = Math.max(before.atMs, gather.atMs - silentMs);
    return [{ atMs, state: 'down', text: `${name} stopped responding; ${change.text}` }, change];
  });
}

function standbyChanges(events: readonly ClusterEvent[], name: string): readonly StandbyChange[] {
  return events.flatMap((event) => {
    const { node, isStandby } = logFieldsOf(event);
    return node === name && isStandby !== undefined
      ? [{ atMs: event.atMs, text: event.text, isStandby }]
      : [];
  });
}

/** Replaces `up` by `standby` while the node is in standby. `isStandbyNow` applies if no change was logged. */
function withStandby(
  changes: readonly TimelineChange[],
  standby: readonly StandbyChange[],
  isStandbyNow: boolean,
): readonly TimelineChange[] {
  let isStandby = standby[0] === undefined ? isStandbyNow : !standby[0].isStandby;
  let state: string | undefined;
  return [...changes, ...standby]
    .sort((a, b) => a.atMs - b.atMs)
    .map((change) => {
      if ('state' in change) ({ state } = change);
      else ({ isStandby } = change);
      return {
        atMs: change.atMs,
        text: change.text,
        state: state === 'up' && isStandby ? 'standby' : state,
      };
    });
}

/** Keeps a node that is confirmed off in that state, even though later memberships also list it as absent. */
function keepOff(changes: readonly TimelineChange[]): readonly TimelineChange[] {
  let isOff = false;
  return changes.filter(({ state }) => {
    if (state !== 'down') isOff = state === 'off';
    return state !== 'down' || !isOff;
  });
}
