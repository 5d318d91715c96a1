/** Answers the requests of a job whose target is confirmed off, and defers those that a watchdog does not cover yet. */
import { assert, instant, instantAfter, milliseconds } from '@holdfast/base';
import type { ProvenBy } from '@holdfast/fencing';
import { currentFenceLevel, type FenceJob } from './job.ts';
import type { StepContext } from './state.ts';

export function completeFencing(turn: StepContext, job: FenceJob, by: ProvenBy): void {
  const { ids, target, action } = job;
  const devices = currentFenceLevel(job).map(({ id }) => id);
  const tookMs = milliseconds(turn.now - job.startedAt);
  const provingSince = by === 'device' ? job.provingSince : undefined;
  const { order, offAt, offSince = turn.now } = job;
  const drill = order.device !== undefined &&
    offAt !== undefined && {
      drillOffAt: offAt,
      drillWait: { since: offSince, until: turn.now },
      drilledMs: Math.ceil(tookMs - job.delayedMs),
    };
  turn.effects.push({
    kind: 'fenced',
    ids,
    target,
    action,
    devices,
    tookMs,
    by,
    provingSince,
    ...drill,
  });
  job.ids = [];
}

/** Waits for the full watchdog timeout again, measured from the arrival of the last late request. */
export function waitAgain(turn: StepContext, job: FenceJob, late: string[]): void {
  const { watchdogMs } = job.order;
  assert(watchdogMs !== undefined, 'a job that has waited for a watchdog knows its timeout');
  const asked = late.map((id) => job.askedAt.get(id) ?? turn.now);
  const last = instant(Math.max(...asked));
  job.ids = late;
  job.device = 0;
  job.askedAt.clear();
  job.phase = { kind: 'watchdog', until: instantAfter(last, watchdogMs) };
}
