/** Builds the timeline lanes for links from the events logged at either end. */
import { logFieldsOf } from '../../../host/daemon-log.ts';
import type { ReportWindow } from '../../report/time-window.ts';
import type { ClusterEvent } from '../merge.ts';
import {
  type TimelineChange,
  type TimelineLane,
  type TimelineSubjects,
  timelineSpans,
} from './states.ts';

/** Returns a link name that is the same from both ends, such as `link 0 haone - hatwo`. */
export function timelineLinkName(link: number, ends: readonly string[]): string {
  return `link ${link} ${[...ends].sort().join(' - ')}`;
}

/** Returns lanes for all of this node's links, and for any other link that has events. */
export function linkLanes(
  events: readonly ClusterEvent[],
  { nodes, links }: TimelineSubjects,
  window: ReportWindow,
  nodeLanes: readonly TimelineLane[],
): readonly TimelineLane[] {
  const changes = new Map<string, TimelineChange[]>(links.map(({ name }) => [name, []]));
  for (const line of events) {
    const { event, text, atMs, node } = line;
    if (event !== 'link-up' && event !== 'link-down') continue;
    const { link, peerId } = logFieldsOf(line);
    if (link === undefined || peerId === undefined) continue;
    const peer = nodes.find(({ id }) => id === String(peerId))?.name ?? `node ${peerId}`;
    const name = timelineLinkName(link, [node, peer]);
    const state = event === 'link-up' ? 'up' : 'down';
    const known = changes.get(name) ?? [];
    known.push({ atMs, state, text: `${node}: ${text}` });
    changes.set(name, known);
  }
  const gaps = nodeLanes.flatMap(({ name: node, spans }) =>
    spans
      .filter(({ state }) => state === 'unknown')
      .map(({ fromMs, text }) => ({ node, atMs: fromMs, state: undefined, text })),
  );
  return [...changes].sort(compareNames).map(([name, own]) => {
    const [earliest] = own;
    const isUp = links.find((each) => each.name === name)?.isUp === true;
    const wasUp = earliest === undefined ? isUp : earliest.state === 'down';
    const first = wasUp ? { state: 'up', text: `${name} is up` } : undefined;
    const all = [...own, ...gaps.filter(({ node }) => name.split(' ').includes(node))].sort(
      (a, b) => a.atMs - b.atMs,
    );
    return { kind: 'link', name, spans: timelineSpans(all, first, window), marks: [] };
  });
}

function compareNames([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1;
}
