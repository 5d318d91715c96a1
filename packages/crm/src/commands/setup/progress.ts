/** Waits for a long operation and prints its progress. */
import { setTimeout } from 'node:timers/promises';
import { fail, monotonicNow, ok, type Result, timerDelayMs } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';

export type Progress<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  | { readonly kind: 'failed'; readonly error: string }
  | {
      readonly kind: 'pending';
      readonly text: string;
      /** A value that changes whenever the operation advances, even if the text does not. */
      readonly position?: number;
      /** Follows the text. An estimate keeps changing during a stall, so it does not count as progress. */
      readonly estimate?: string;
    };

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
      if (monotonicNow() - last.atMs > stallMs)
        return fail(`there was no progress for ${stallMs / 1000} s: ${progress.text}`);
      display.show(`${progress.text}${progress.estimate ?? ''}`);
      await setTimeout(timerDelayMs(waitMs));
    }
  } finally {
    display.close();
  }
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
    },
  };
}
