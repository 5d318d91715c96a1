/** The timeline, and the decisions on it. */
import { ok, wallClockNow } from '@holdfast/base';
import { openEmbeddedShell, readTimeline, timelineCloseUp, timelineDrawing } from '@holdfast/crm';
import type { CommandOutput, TimelineView } from '../types.ts';
import { crm, invalid, nameIn, type Query } from './request.ts';

const DEFAULT_SPAN_MS = 12 * 3_600_000;
const LANES_MAX = 80;

function isDrawingWidth(pixels: number): boolean {
  return pixels >= 200 && pixels <= 8000;
}

export const timeline: Query<TimelineView> = async (
  caller,
  { from, to, last, width = '1200', filter = '' },
) => {
  const nowMs = wallClockNow();
  const toMs = Math.min(nowMs, Number(to ?? nowMs));
  const fromMs = Number(from ?? toMs - Number(last ?? DEFAULT_SPAN_MS));
  const pixels = Number(width);
  if (!(fromMs >= 0 && fromMs < toMs))
    return invalid('from and to: expected a period in the past, in milliseconds');
  if (!isDrawingWidth(pixels)) return invalid('width: expected a number from 200 to 8000');
  // The state within the period follows from the events before and after it.
  const window = { fromMs: Math.min(fromMs, nowMs - DEFAULT_SPAN_MS), toMs: nowMs };
  const read = await readTimeline(openEmbeddedShell(caller), {
    window,
    isStartOpen: true,
    isLocal: true,
  });
  if (!read.ok) return read;
  const whole = read.value.timeline;
  const period = { fromMs: whole.fromMs < toMs ? Math.max(fromMs, whole.fromMs) : fromMs, toMs };
  const part = timelineCloseUp(
    whole,
    period,
    ({ kind, name }) => kind === 'node' || name.toLowerCase().includes(filter.toLowerCase()),
  );
  const weight = ({ kind, spans, marks }: (typeof part.lanes)[number]): number =>
    (kind === 'node' ? 1000 : 0) + spans.length + 10 * marks.length;
  const busiest = new Set(
    part.lanes
      .filter((lane) => weight(lane) > 0)
      .sort((a, b) => weight(b) - weight(a))
      .slice(0, LANES_MAX),
  );
  const lanes = part.lanes.filter((lane) => busiest.has(lane));
  return ok({
    ...period,
    drawing: timelineDrawing({ ...part, lanes }, pixels),
    hiddenLanes: lanes.length < LANES_MAX ? 0 : part.lanes.length - lanes.length,
    decisions: part.decisions.map(({ name, atMs, why, summary }) => ({
      name,
      atMs,
      why,
      summary: summary.slice(0, 20),
    })),
  });
};

/** Shows a decision or, with `unless`, replays it without that cause. */
export const decision: Query<CommandOutput> = async (caller, parameters) => {
  const name = nameIn(parameters, 'id');
  if (!name.ok) return name;
  const { unless } = parameters;
  const replay = ['replay', name.value, ...(unless ? [`--unless=${unless}`] : [])];
  const output = await crm(caller, [
    'history',
    ...(unless === undefined ? ['show', name.value] : replay),
  ]);
  return output.ok ? ok({ text: output.value.out.trimEnd() }) : output;
};
