/** Nodes over time: members, lost, proven off. */
import type { ReportWindow } from '../report/time-window.ts';
import type { ClusterEvent } from './merge.ts';
import {
  type TimelineChange,
  type TimelineLane,
  type TimelineSubjects,
  timelineSpans,
} from './timeline-states.ts';

/** Two halves notice that they have lost each other within that time. */
const APART_MS = 5000;

export function nodeLanes(
  events: readonly ClusterEvent[],
  { nodes }: TimelineSubjects,
  window: ReportWindow,
): readonly TimelineLane[] {
  const views = events.flatMap((event) => {
    const members = membersOf(event);
    return members === undefined ? [] : [{ ...event, members }];
  });
  return nodes.map(({ name, id, isOnline }) => {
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
      if (members !== undefined) return isAlive(atMs) ? [] : [{ atMs, state: 'down', text }];
      if (event.event === 'fence-by-hand' && text.endsWith(` ${name} is off`))
        return [{ atMs, state: 'off', text }];
      const [subject] = text.split(' ');
      if (subject !== name) return [];
      if (event.event === 'goodbye') return [{ atMs, state: 'off', text }];
      const isOff = event.event === 'fence-confirmed' && text.includes(' is fenced');
      return isOff ? [{ atMs, state: 'off', text }] : [];
    });
    const [earliest] = changes;
    const hasJustBegun = events.some(
      ({ event, text, atMs }) =>
        atMs <= (earliest?.atMs ?? 0) &&
        (event === 'start' || (event === 'link-up' && text.includes(` to node ${id} `))),
    );
    const wasUp = earliest === undefined ? isOnline : !hasJustBegun;
    const first = wasUp ? { state: 'up', text: `${name} is a member` } : undefined;
    const marks = events
      .filter(({ event, text }) => event === 'fence-failed' && text.startsWith(`fencing ${name} `))
      .map(({ atMs, text }) => ({ atMs, text }));
    return { kind: 'node', name, spans: timelineSpans(keepOff(changes), first, window), marks };
  });
}

/** A node that is proven off stays so, though later memberships are without it. */
function keepOff(changes: readonly TimelineChange[]): readonly TimelineChange[] {
  let isOff = false;
  return changes.filter(({ state }) => {
    if (state !== 'down') isOff = state === 'off';
    return state !== 'down' || !isOff;
  });
}

/** `membership changed; members: haone, hatwo` */
function membersOf({ event, text }: ClusterEvent): readonly string[] | undefined {
  const [, names] = event === 'membership' ? (/members: (.*)$/.exec(text) ?? []) : [];
  return names?.split(', ');
}
