/** Builds the timeline lanes for resources, showing where each one ran and when it failed. */
import { type DaemonLogLine, logFieldsOf } from '../../../host/daemon-log.ts';
import type { ReportWindow } from '../../report/time-window.ts';
import type { ClusterEvent } from '../merge.ts';
import {
  type TimelineChange,
  type TimelineLane,
  type TimelineSpan,
  type TimelineSubjects,
  timelineSpans,
} from './states.ts';

export type Operation = {
  readonly atMs: number;
  readonly text: string;
  readonly resource: string;
  readonly task: string;
  readonly isRecurring: boolean;
  readonly node: string;
  readonly rc: number;
  readonly hasFailed: boolean;
};

type Around = { readonly window: ReportWindow; readonly nodes: readonly TimelineLane[] };

/** Returns one lane per resource, or one per node for instances that run at the same time. */
export function resourceLanes(
  events: readonly ClusterEvent[],
  { resources, devices }: TimelineSubjects,
  around: Around,
): readonly TimelineLane[] {
  const operations = events
    .flatMap(readOperation)
    .filter(({ resource }) => !devices.includes(resource));
  const current = new Map(resources.map((each) => [each.id, each]));
  const ids = [...new Set([...current.keys(), ...operations.map(({ resource }) => resource)])];
  return ids.flatMap((id) => {
    const own = operations.filter(({ resource }) => resource === id);
    const { active = [], promoted } = current.get(id) ?? {};
    const isPromotable = promoted !== undefined || own.some(({ task }) => task === 'promote');
    const places = [...new Set([...active, ...own.map(({ node }) => node)])];
    const byNode = places.sort().map((node) => {
      const there = own.filter((each) => each.node === node);
      const now = {
        isActive: active.includes(node),
        isPromotable,
        isPromoted: promoted?.includes(node) === true,
      };
      return { node, there, spans: placeSpans(node, there, now, around) };
    });
    const all = byNode.flatMap(({ spans }) => spans).sort((a, b) => a.fromMs - b.fromMs);
    if (!hasOverlap(all)) return [laneOf(id, all, own)];
    return byNode
      .filter(({ there, spans }) => there.length > 0 || spans.length > 0)
      .map(({ node, there, spans }) => laneOf(`${id} on ${node}`, spans, there));
  });
}

function laneOf(
  name: string,
  spans: readonly TimelineSpan[],
  operations: readonly Operation[],
): TimelineLane {
  const marks = operations
    .filter(({ hasFailed }) => hasFailed)
    .map(({ atMs, text }) => ({ atMs, text }));
  return { kind: 'resource', name, spans, marks };
}

function hasOverlap(sorted: readonly TimelineSpan[]): boolean {
  return sorted.some((span, place) => span.fromMs < (sorted[place - 1]?.toMs ?? 0));
}

export function readOperation(line: DaemonLogLine): readonly Operation[] {
  const { event, text, atMs } = line;
  const { node, operation } = logFieldsOf(line);
  if (node === undefined || operation === undefined || operation.task === 'notify') return [];
  const { task, rc } = operation;
  const resource = operation.resource.replace(/:\d+$/, '');
  const isRecurring = operation.intervalMs > 0;
  const hasFailed = event === 'op-failed';
  return [{ atMs, text, resource, task, isRecurring, node, rc, hasFailed }];
}

/** Returns the periods in which a resource ran on one node. A period also ends when the node goes down. */
function placeSpans(
  node: string,
  operations: readonly Operation[],
  now: { readonly isActive: boolean; readonly isPromotable: boolean; readonly isPromoted: boolean },
  { window, nodes }: Around,
): readonly TimelineSpan[] {
  const roleOf = (isPromoted: boolean): Pick<TimelineSpan, 'role'> =>
    now.isPromotable ? { role: isPromoted ? 'promoted' : 'unpromoted' } : {};
  const spans = nodes.find(({ name }) => name === node)?.spans ?? [];
  const lost = spans
    .filter(({ state }) => state !== 'up' && state !== 'standby')
    .map(({ fromMs, text }): TimelineChange => ({ atMs: fromMs, state: undefined, text }));
  const gaps = spans.filter(({ state }) => state === 'unknown');
  /** Infers the state from the next operation or from the present, but never across a gap in the log. */
  const inferredAt = (atMs: number): readonly TimelineChange[] => {
    const endMs = gaps.find(({ fromMs }) => fromMs >= atMs)?.fromMs ?? Infinity;
    const next = operations.find((each) => each.atMs >= atMs && each.atMs < endMs);
    const { isActive, isPromoted } = next === undefined ? now : stateBefore(next);
    const isKnown = next !== undefined || endMs === Infinity;
    return isKnown && isActive
      ? [{ atMs, state: node, text: `on ${node}`, ...roleOf(isPromoted) }]
      : [];
  };
  const changes = [
    ...[window.fromMs, ...gaps.map(({ toMs }) => toMs)].flatMap(inferredAt),
    ...operations.flatMap((each) =>
      changeBy(each).map((change) => ({
        ...change,
        ...roleOf(each.task === 'promote' || each.rc === 8),
      })),
    ),
    ...lost,
  ].sort((a, b) => a.atMs - b.atMs);
  return timelineSpans(changes, undefined, window);
}

function stateBefore({
  isRecurring,
  task,
  rc,
}: Operation): Record<'isActive' | 'isPromoted', boolean> {
  return {
    isActive: isRecurring || NEEDS_RUNNING.has(task),
    isPromoted: task === 'demote' || rc === 8,
  };
}

/** If a resource's first operation is one of these, the resource must already have been running. */
const NEEDS_RUNNING: ReadonlySet<string> = new Set(['stop', 'promote', 'demote', 'migrate_to']);

function changeBy({ atMs, text, task, node, rc, hasFailed }: Operation): readonly TimelineChange[] {
  if (task === 'stop') return hasFailed ? [] : [{ atMs, state: undefined, text }];
  if (task === 'monitor') {
    const isRunning = rc === 0 || rc === 8;
    // After any other monitor failure, the resource may still be running.
    return isRunning || rc === 7 ? [{ atMs, state: isRunning ? node : undefined, text }] : [];
  }
  const begins = ['start', 'migrate_from', 'promote', 'demote'].includes(task);
  return begins && !hasFailed ? [{ atMs, state: node, text }] : [];
}
