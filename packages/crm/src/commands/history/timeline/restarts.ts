/** Finds what a log cannot tell, because its daemon was not running or had not yet found the other nodes. */
import type { FenceRecord } from '@holdfast/ipc';
import { logFieldsOf } from '../../../host/daemon-log.ts';
import { type ClusterEvent, isReplicatedEvent } from '../merge.ts';
import { CONFIGURATION_EVENT } from '../node-history.ts';
import type { TimelineChange } from './states.ts';

/** A node that joins within this time after another one's start was not necessarily down. */
const JOIN_MS = 60_000;

export function membersOf(line: ClusterEvent): readonly string[] | undefined {
  return line.event === 'membership' ? logFieldsOf(line).members : undefined;
}

/** Returns the changes of the node `name` in the gaps that restarts have left in the logs. */
export function unobservedChanges(
  events: readonly ClusterEvent[],
  fences: readonly FenceRecord[],
  name: string,
): readonly TimelineChange[] {
  // The history of the configuration also has the changes that were made in a node's absence.
  const logged = events.filter(
    (each) => isReplicatedEvent(each) && each.event !== CONFIGURATION_EVENT,
  );
  return events.flatMap(({ event, node, atMs: startMs }): readonly TimelineChange[] => {
    if (event !== 'start') return [];
    const last = logged.findLast(({ nodes, atMs }) => atMs < startMs && nodes.includes(node));
    if (last === undefined) return [];
    const isInGap = (atMs: number): boolean => atMs > last.atMs && atMs < startMs;
    const isObserved = logged.some(
      ({ nodes, atMs }) => isInGap(atMs) || (node !== name && nodes.includes(name)),
    );
    if (isObserved) return [];
    // A quiet node logs nothing, but the other nodes' fencing history dates its loss.
    const own = fences.filter(({ target, startedAtMs }) => target === node && isInGap(startedAtMs));
    const text = `not known: the log of ${node} has a gap until its daemon starts again`;
    const unknown = { atMs: own[0]?.startedAtMs ?? last.atMs + 1, state: 'unknown', text };
    if (node !== name) return [unknown];
    return hasLeft(logged, last, name) ? [] : [unknown, ...confirmedOff(own, startMs)];
  });
}

/** Returns true if the node had announced its shutdown by its last event. */
function hasLeft(logged: readonly ClusterEvent[], last: ClusterEvent, name: string): boolean {
  const isGoodbye = (each: ClusterEvent): boolean =>
    each.event === 'goodbye' && logFieldsOf(each).node === name;
  const latest = logged.findLast(
    (each) => each.atMs <= last.atMs && (isGoodbye(each) || membersOf(each)?.includes(name)),
  );
  return latest !== undefined && isGoodbye(latest);
}

function confirmedOff(fences: readonly FenceRecord[], startMs: number): readonly TimelineChange[] {
  const done = fences.find(({ state, action }) => state === 'done' && action !== 'on');
  const atMs = done?.endedAtMs ?? Infinity;
  return done === undefined || atMs >= startMs
    ? []
    : [{ atMs, state: 'off', text: `${done.origin} confirmed that ${done.target} was off` }];
}

/** Returns true if a membership lacks `name` only because its node has just started and has yet to find that node. */
export function isBeforeJoin(
  events: readonly ClusterEvent[],
  { node, atMs }: ClusterEvent,
  name: string,
): boolean {
  const own = events.filter(
    ({ nodes, event }) => nodes.includes(node) && event !== CONFIGURATION_EVENT,
  );
  const start = own.findLast((each) => each.event === 'start' && each.atMs <= atMs);
  if (start === undefined) return false;
  const later = own.slice(own.indexOf(start) + 1);
  const restart = later.findIndex(({ event }) => event === 'start');
  const run = restart === -1 ? later : later.slice(0, restart);
  const join = run.find((each) => membersOf(each)?.includes(name));
  // A daemon may end before it has found the others, as when its host loses power again.
  const end = join ?? (restart === -1 ? undefined : run.at(-1));
  return end !== undefined && end.atMs >= atMs && end.atMs - start.atMs <= JOIN_MS;
}
