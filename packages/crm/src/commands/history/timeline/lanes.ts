/** Builds a timeline with one lane for each node, link, fence device and resource. */
import type { FenceRecord } from '@holdfast/ipc';
import type { ReportWindow } from '../../report/time-window.ts';
import type { ClusterHistory } from '../merge.ts';
import { linkLanes } from './links.ts';
import { nodeLanes } from './nodes.ts';
import { resourceLanes } from './resources.ts';
import type { Timeline, TimelineLane, TimelineSubjects } from './states.ts';

export function makeTimeline(
  { decisions, events, gathers = [] }: ClusterHistory,
  subjects: TimelineSubjects,
  window: ReportWindow,
): Timeline {
  const { fromMs, toMs } = window;
  const isWithin = ({ atMs }: { readonly atMs: number }): boolean => atMs >= fromMs && atMs <= toMs;
  const shown = events.filter(isWithin);
  const nodes = nodeLanes(shown, subjects, window, gathers);
  return {
    ...window,
    nodes: subjects.nodes.map(({ name }) => name),
    lanes: [
      ...nodes,
      ...linkLanes(shown, subjects, window, nodes),
      ...deviceLanes(subjects, window).filter(hasContent),
      ...resourceLanes(shown, subjects, { window, nodes }).filter(hasContent),
    ],
    decisions: decisions.filter(isWithin),
  };
}

function hasContent({ spans, marks }: TimelineLane): boolean {
  return spans.length > 0 || marks.length > 0;
}

function deviceLanes(
  { fences, devices }: TimelineSubjects,
  { fromMs, toMs }: ReportWindow,
): readonly TimelineLane[] {
  const shown = fences.filter(
    ({ startedAtMs, endedAtMs }) => startedAtMs <= toMs && (endedAtMs ?? toMs) >= fromMs,
  );
  const used = shown.flatMap((fence) => fence.devices);
  const names = [...new Set([...devices, ...used])].sort();
  return names.map((name) => {
    const own = shown.filter((fence) => usedDevice(fence, name));
    return {
      kind: 'device',
      name,
      spans: own.map(({ action, target, origin, detail, startedAtMs, endedAtMs }) => ({
        fromMs: Math.max(fromMs, startedAtMs),
        toMs: Math.min(toMs, endedAtMs ?? toMs),
        state: 'fencing',
        text: `${action} of ${target} by ${origin}: ${detail}`,
      })),
      marks: own
        .filter(({ state }) => state === 'failed')
        .map(({ endedAtMs, target, detail }) => ({
          atMs: endedAtMs ?? toMs,
          text: `${target} could not be fenced: ${detail}`,
        })),
    };
  });
}

/** Returns true if the fencing operation used the device. Only a successful operation lists all of its devices. */
function usedDevice(fence: FenceRecord, name: string): boolean {
  const { state, devices, lastDevice, progress } = fence;
  if (state === 'pending' && progress === null) return false;
  return devices.includes(name) || lastDevice === name;
}
