import type { CrmStatus } from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';
import type { ServiceCheckFacts } from './service-checks.ts';

export type FindingsInput = Pick<
  CrmStatus,
  'cluster' | 'found' | 'fencing' | 'failover' | 'now'
> & {
  readonly checks?: ServiceCheckFacts;
  /** The findings that only the daemon can make. Without them, `cluster.warnings` is used, which has no codes. */
  readonly reported?: readonly Finding[];
};
