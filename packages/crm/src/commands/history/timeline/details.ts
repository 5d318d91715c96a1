/** Builds close-ups of a timeline, because a two-second failover is invisible in a twelve-hour drawing. */
import type { ReportWindow } from '../../report/time-window.ts';
import type { Timeline, TimelineLane } from './states.ts';

/** Changes that are further apart than this belong to different close-ups. */
const GAP_MS = 15_000;
const MARGIN_MS_MIN = 1000;
const DETAILS_MAX = 8;

/**
 * Returns the close-ups, newest first, each with only the lanes that change in it. Close-ups that would cover half of
 * the timeline or more are omitted.
 */
export function timelineDetails(timeline: Timeline): readonly Timeline[] {
  const times = timeline.lanes.flatMap((lane) => changeTimes(lane, timeline)).sort((a, b) => a - b);
  const bursts: { fromMs: number; toMs: number }[] = [];
  for (const atMs of times) {
    const last = bursts.at(-1);
    if (last !== undefined && atMs - last.toMs <= GAP_MS) last.toMs = atMs;
    else bursts.push({ fromMs: atMs, toMs: atMs });
  }
  return bursts
    .filter(({ fromMs, toMs }) => toMs - fromMs < (timeline.toMs - timeline.fromMs) / 2)
    .slice(-DETAILS_MAX)
    .reverse()
    .map(({ fromMs, toMs }) => {
      const marginMs = Math.max(MARGIN_MS_MIN, (toMs - fromMs) / 8);
      return timelineCloseUp(timeline, {
        fromMs: Math.max(timeline.fromMs, fromMs - marginMs),
        toMs: Math.min(timeline.toMs, toMs + marginMs),
      });
    });
}

function changeTimes(
  { spans, marks }: TimelineLane,
  { fromMs, toMs }: ReportWindow,
): readonly number[] {
  const times = [
    ...spans.flatMap((span) => [span.fromMs, span.toMs]),
    ...marks.map(({ atMs }) => atMs),
  ];
  return times.filter((atMs) => atMs > fromMs && atMs < toMs);
}

/** Returns the part of the timeline within `window`. `isShown` selects the lanes; by default, those that change. */
export function timelineCloseUp(
  timeline: Timeline,
  window: ReportWindow,
  isShown = (lane: TimelineLane): boolean => changeTimes(lane, window).length > 0,
): Timeline {
  const { fromMs, toMs } = window;
  const isWithin = ({ atMs }: { readonly atMs: number }): boolean => atMs >= fromMs && atMs <= toMs;
  const lanes = timeline.lanes.filter(isShown).map((lane) => ({
    ...lane,
    spans: lane.spans
      .filter((span) => span.toMs > fromMs && span.fromMs < toMs)
      .map((span) => ({
        ...span,
        fromMs: Math.max(fromMs, span.fromMs),
        toMs: Math.min(toMs, span.toMs),
      })),
    marks: lane.marks.filter(isWithin),
  }));
  return { ...timeline, ...window, lanes, decisions: timeline.decisions.filter(isWithin) };
}
