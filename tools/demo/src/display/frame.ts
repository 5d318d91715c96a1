/** Lays out one screen of the live display: the picture, the current step, and the latest events. */
import type { Snapshot } from '../observer.ts';
import { wrapText } from '../report.ts';
import type { TimelineEvent } from '../timeline.ts';
import { drawPicture, PICTURE_WIDTH } from './picture.ts';
import { formatClock, type Line, markSpan, type Span } from './style.ts';

const TITLE = 'Holdfast: a shop on two nodes, with simulated DRBD and power switches';
const DESCRIPTION_LINES = 2;
const EVENT_LINES_MAX = 12;

/** The smallest terminal that shows the picture and the description of the step. */
export const FRAME_COLUMNS_MIN = PICTURE_WIDTH + 2;
export const FRAME_ROWS_MIN = 18;

export type FrameState = {
  readonly snapshot: Snapshot | undefined;
  readonly events: readonly TimelineEvent[];
  /** The number of steps in the run, including the final checks. */
  readonly steps: number;
  readonly elapsedMs: number;
};

export function drawFrame(
  { snapshot, events, steps, elapsedMs }: FrameState,
  rows: number,
): Line[] {
  const clock = formatClock(elapsedMs);
  const start = events.findLastIndex(({ kind }) => kind === 'step');
  const step = events[start];
  const description = wrapText(step?.text ?? 'The lab is starting.', PICTURE_WIDTH);
  const head: Line[] = [
    [
      [TITLE, 'bold'],
      [clock.padStart(PICTURE_WIDTH - TITLE.length), 'dim'],
    ],
    [],
    ...(snapshot === undefined ? [] : drawPicture(snapshot)),
    [],
    drawProgress(events, steps),
    ...Array.from({ length: DESCRIPTION_LINES }, (_, row): Line => [
      [description[row] ?? '', 'plain'],
    ]),
    [],
  ];
  const space = Math.min(EVENT_LINES_MAX, rows - head.length);
  const latest = space > 0 ? events.slice(start + 1).slice(-space) : [];
  return [...head, ...latest.map(drawEvent)]
    .slice(0, rows)
    .map((line) => [[' ', 'plain'], ...line]);
}

/** Draws the name of the current step, and a mark for each step of the run. */
function drawProgress(events: readonly TimelineEvent[], steps: number): Line {
  const results: boolean[] = [];
  let name = '';
  for (const event of events) {
    if (event.kind === 'step') {
      results.push(true);
      ({ name } = event);
    } else if (event.kind === 'check' && !event.isHeld) results[results.length - 1] = false;
  }
  const marks = Array.from({ length: steps }, (_, index): Span => {
    if (index < results.length - 1) return markSpan(results[index] === true);
    return index === results.length - 1 ? ['●', 'yellow'] : ['·', 'dim'];
  });
  const title = name.replace(/^\d+ /, `Step ${results.length} of ${steps - 1}: `);
  return [
    [title.padEnd(PICTURE_WIDTH - 2 * steps), 'bold'],
    ...marks.flatMap((mark): Span[] => [[' ', 'plain'], mark]),
  ];
}

function drawEvent(event: TimelineEvent): Line {
  if (event.kind === 'check') return [markSpan(event.isHeld), [` ${event.text}`, 'plain']];
  return [[`  ${event.kind === 'note' ? event.actor : event.name}: ${event.text}`, 'dim']];
}
