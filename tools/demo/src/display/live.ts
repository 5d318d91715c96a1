/** The live display. It uses the terminal's alternate screen, so the user's scrollback stays intact. */
import type { WriteStream } from 'node:tty';
import type { Snapshot } from '../observer.ts';
import type { Timeline } from '../timeline.ts';
import { drawFrame, FRAME_COLUMNS_MIN, FRAME_ROWS_MIN } from './frame.ts';
import { renderLine } from './style.ts';

/** Switches to the alternate screen and hides the cursor. */
const ENTER = '\u001b[?1049h\u001b[?25l';
const LEAVE = '\u001b[?25h\u001b[?1049l';
const HOME = '\u001b[H';
const CLEAR_LINE = '\u001b[2K';
const CLEAR_BELOW = '\u001b[J';
const CLOCK_MS = 1000;

export type LiveDisplay = {
  readonly show: (snapshot: Snapshot) => void;
  /** Restores the terminal. Further calls of either method have no effect. */
  close(): void;
};

export function canShowLiveDisplay(output: WriteStream): boolean {
  const isLargeEnough = output.columns >= FRAME_COLUMNS_MIN && output.rows >= FRAME_ROWS_MIN;
  return output.isTTY && process.env['TERM'] !== 'dumb' && isLargeEnough;
}

export function openLiveDisplay(
  output: WriteStream,
  timeline: Timeline,
  steps: number,
): LiveDisplay {
  let isOpen = true;
  let snapshot: Snapshot | undefined;
  const draw = (latest = snapshot): void => {
    snapshot = latest;
    if (!isOpen) return;
    const hasColors = output.hasColors();
    // The last column stays empty, because some terminals wrap when it is written.
    const lines = drawFrame(
      { snapshot, events: timeline.events, steps, elapsedMs: timeline.elapsedMs() },
      output.rows,
    ).map((line) => `${CLEAR_LINE}${renderLine(line, output.columns - 1, hasColors)}`);
    output.write(`${HOME}${lines.join('\n')}${CLEAR_BELOW}`);
  };
  // The clock also runs while the lab starts and stops, when there are no snapshots.
  const clock = setInterval(draw, CLOCK_MS);
  const suspend = (): void => {
    output.write(LEAVE);
    process.kill(process.pid, 'SIGSTOP');
    output.write(ENTER);
  };
  const close = (): void => {
    if (isOpen) output.write(LEAVE);
    isOpen = false;
    clearInterval(clock);
    process.off('SIGTSTP', suspend);
  };
  process.on('exit', close).on('SIGTSTP', suspend);
  output.write(ENTER);
  draw();
  return { show: draw, close };
}
