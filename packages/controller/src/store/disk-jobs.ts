/** The queue of this member's disk jobs. Each job completes before the next one starts. */
import { assert } from '@holdfast/base';
import type { CibVersion } from '@holdfast/cib';
import type { ReplicatedCibStoreEffect } from './store-inputs-and-effects.ts';

export type CibDiskJob =
  | {
      readonly kind: 'prepare';
      readonly token: number;
      readonly id: string;
      readonly text: string;
      readonly isKept: boolean;
    }
  | { readonly kind: 'commit'; readonly token: number; readonly version: CibVersion }
  | { readonly kind: 'discard'; readonly token: number; readonly id: string }
  | {
      readonly kind: 'store';
      readonly token: number;
      readonly text: string;
      readonly version: CibVersion;
      readonly replaced: readonly string[];
      readonly isReplacedSeen: boolean;
    };

type CibDiskQueue = {
  readonly jobs: CibDiskJob[];
  /** True while the first of `jobs` is in progress. */
  busy: boolean;
};

/** Maximum queue length. Exceeding it would mean that proposals are not being serialized. */
const JOBS_MAX = 64;

export function queueCibDiskJob({ jobs }: CibDiskQueue, job: CibDiskJob): void {
  assert(jobs.length < JOBS_MAX, 'the disk job queue must not overflow');
  jobs.push(job);
}

/** Drops the matching jobs that have not started. Returns true if any were dropped. */
export function dropCibDiskJobs(
  { jobs, busy }: CibDiskQueue,
  isPointless: (job: CibDiskJob) => boolean,
): boolean {
  const kept = jobs.filter((job, index) => (index === 0 && busy) || !isPointless(job));
  return jobs.splice(0, jobs.length, ...kept).length > kept.length;
}

export function startNextCibDiskJob(
  queue: CibDiskQueue,
  effects: ReplicatedCibStoreEffect[],
): void {
  const job = queue.jobs[0];
  if (queue.busy || job === undefined) return;
  queue.busy = true;
  const { token } = job;
  switch (job.kind) {
    case 'prepare':
      effects.push({ kind: 'disk-prepare', token, text: job.text, isKept: job.isKept });
      return;
    case 'commit':
      effects.push({ kind: 'disk-commit', token });
      return;
    case 'discard':
      effects.push({ kind: 'disk-discard', token });
      return;
    case 'store':
      effects.push({
        kind: 'disk-store',
        token,
        text: job.text,
        ...(job.replaced.length === 0 ? {} : { replaced: job.replaced }),
        ...(job.isReplacedSeen ? { isReplacedSeen: true } : {}),
      });
      return;
  }
}
