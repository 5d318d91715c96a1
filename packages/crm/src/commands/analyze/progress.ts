/** Shows the progress of an analysis, and estimates the remaining time from the rows that are finished. */
import type { Progress } from '@holdfast/analysis';
import { formatDuration, milliseconds, monotonicNow } from '@holdfast/base';
import { type CrmShell, printShellInfo } from '../../core/shell.ts';

const CLEAR_LINE = '\r\u001b[K';
/** An estimate from a shorter time would be unreliable. */
const SAMPLE_MS = 5000;
/** Without a terminal, the estimate is printed once, and only if it is longer than this. */
const LONG_MS = 30_000;
const STAGE_NAMES = { single: 'failures', pairs: 'pairs of failures' };

export function openAnalysisProgress(shell: CrmShell): {
  readonly show: (progress: Progress) => void;
  readonly close: () => void;
} {
  const { io } = shell;
  let startedAt = monotonicNow();
  let isAnnounced = false;
  return {
    show: ({ stage, done, total }) => {
      if (done === 0) [startedAt, isAnnounced] = [monotonicNow(), false];
      const spentMs = monotonicNow() - startedAt;
      const leftMs = spentMs < SAMPLE_MS ? undefined : (spentMs / done) * (total - done);
      const left =
        leftMs === undefined
          ? ''
          : `, about ${formatDuration(milliseconds(1000 * Math.ceil(leftMs / 1000)))} left`;
      const text = `${done} of ${total} ${STAGE_NAMES[stage]} simulated${left}`;
      if (io.size !== undefined) io.out(`${CLEAR_LINE}${text}`);
      else if (!isAnnounced && leftMs !== undefined && leftMs > LONG_MS) {
        isAnnounced = true;
        printShellInfo(shell, text);
      }
    },
    close: () => {
      if (io.size !== undefined) io.out(CLEAR_LINE);
    },
  };
}
