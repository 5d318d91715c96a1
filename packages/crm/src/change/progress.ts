/** Waits for a long operation and prints its progress. */
import { setTimeout } from 'node:timers/promises';
import {
  fail,
  maskSecretsInMessage,
  monotonicNow,
  ok,
  type Result,
  timerDelayMs,
} from '@holdfast/base';
import { describeDrbdProgress, formatVolumeBytes } from '@holdfast/drbd';
import type { CrmShell } from '../core/shell.ts';

export type Progress<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  | { readonly kind: 'failed'; readonly error: string }
  | {
      readonly kind: 'pending';
      readonly text: string;
      /** A value that changes whenever the operation advances, even if the text does not. */
      readonly position?: number;
      /** Follows the text, also in the error after a stall. A change of the reason is not progress. */
      readonly reason?: string | undefined;
      /** Follows the text. An estimate keeps changing during a stall, so it does not count as progress. */
      readonly estimate?: string;
    };

export type CopyPosition = { readonly bytes: number; readonly totalBytes: number };

/** Returns a parenthesis with the progress, the rate and the remaining time of a copy. */
export type CopyMeter = (position: CopyPosition, nowMs?: number) => string;

const COPY_POLL_MS = 1000;
const FIRST_INTERVAL_MS = 20;
const INTERVAL_MS_MAX = 2000;
/** If the output is not a terminal, each update is a new line, so updates are printed less often. */
const LINE_INTERVAL_MS = 10_000;

/** Polls until the operation ends. Fails if it has not advanced for `stallMs`; there is no limit on its total time. */
export async function followProgress<Value>(
  shell: CrmShell,
  stallMs: number,
  poll: () => Promise<Progress<Value>>,
): Promise<Result<Value, string>> {
  const display = openProgressLine(shell);
  let last = { state: '', atMs: monotonicNow() };
  try {
    for (let waitMs = FIRST_INTERVAL_MS; ; waitMs = Math.min(waitMs * 3, INTERVAL_MS_MAX)) {
      const progress = await poll();
      if (progress.kind === 'done') return ok(progress.value);
      if (progress.kind === 'failed') return fail(progress.error);
      const state = `${progress.text} ${progress.position ?? ''}`;
      if (state !== last.state) last = { state, atMs: monotonicNow() };
      const text = [progress.text, progress.reason ?? []].flat().join(': ');
      if (monotonicNow() - last.atMs > stallMs)
        return fail(`there was no progress for ${stallMs / 1000} s: ${text}`);
      display.show(`${maskSecretsInMessage(text)}${progress.estimate ?? ''}`);
      await setTimeout(timerDelayMs(waitMs));
    }
  } finally {
    display.close();
  }
}

/** The rate is the average since the first position. */
export function startCopyMeter(): CopyMeter {
  let first: { readonly bytes: number; readonly atMs: number } | undefined;
  return ({ bytes, totalBytes }, nowMs = monotonicNow()) => {
    if (first === undefined || bytes < first.bytes) first = { bytes, atMs: nowMs };
    const bytesPerSecond = ((bytes - first.bytes) * 1000) / (nowMs - first.atMs);
    const remainingSeconds = Math.ceil((totalBytes - bytes) / bytesPerSecond);
    return describeDrbdProgress({
      percent: bytes < totalBytes ? (100 * bytes) / totalBytes : 100,
      ...(bytesPerSecond > 0 && { bytesPerSecond, remainingSeconds }),
    });
  };
}

/** Prints the progress of a copy until `job` has ended. */
export async function followCopy<Value>(
  shell: CrmShell,
  job: Promise<Value>,
  measure: () => Promise<CopyPosition | undefined>,
): Promise<Value> {
  const [display, meter] = [openProgressLine(shell), startCopyMeter()];
  const hasEnded = job.then(() => true);
  while (!(await Promise.race([hasEnded, setTimeout(COPY_POLL_MS, false, { ref: false })]))) {
    const position = await measure();
    if (position !== undefined)
      display.show(`  ${formatVolumeBytes(position.bytes)}${meter(position)}`);
  }
  display.close();
  return job;
}

export function openProgressLine({ io }: CrmShell): {
  readonly show: (text: string) => void;
  readonly close: () => void;
} {
  const clear = '\r\u001b[K';
  let shown = { text: '', atMs: -Infinity };
  return {
    show: (text) => {
      const columns = io.size?.().columns;
      const isDue = columns !== undefined || monotonicNow() - shown.atMs >= LINE_INTERVAL_MS;
      if (text === shown.text || !isDue) return;
      io.out(columns === undefined ? `  ${text}\n` : `${clear}  ${text.slice(0, columns - 3)}`);
      shown = { text, atMs: monotonicNow() };
    },
    close: () => {
      if (io.size !== undefined && shown.text !== '') io.out(clear);
      shown = { ...shown, text: '' };
    },
  };
}
