/** The parts that the exhaustive models of the fence race share. */
import { assert, type NodeName } from '@holdfast/base';
import type { FenceOrder } from '@holdfast/fencing';
import type { Bench } from './bench.ts';

export function product<T extends Record<string, readonly unknown[]>>(
  choices: T,
): { [K in keyof T]: T[K][number] }[] {
  return Object.entries(choices).reduce<object[]>(
    (rows, [name, values]) =>
      rows.flatMap((row) => values.map((each) => ({ ...row, [name]: each }))),
    [{}],
  ) as { [K in keyof T]: T[K][number] }[];
}

/** Requests fencing at time 0, and returns the time of the "off" if every device responds at once. */
export function offTime(
  { ask, respond, state, due }: Bench,
  target: NodeName,
  delays: Pick<FenceOrder, 'delayMs' | 'yieldMs'>,
): number {
  ask('f', target, { action: 'off', ...delays }, 0);
  for (let ms = 0; ; ms = Math.max(ms, due() ?? Infinity)) {
    const sentAt = state.jobs.get(target)?.offAt;
    if (sentAt !== undefined) return sentAt;
    assert(ms < 1_200_000, 'a node that waits still fences a peer that does not fence it');
    respond(ms, ms);
  }
}
