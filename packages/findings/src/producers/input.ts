import type { ClusterStatus, FailoverReadiness, FencingStatus, Finding } from '@holdfast/ipc';
import type { Cluster } from '@holdfast/status';
import type { ServiceCheckFacts } from './service-checks.ts';

export type FindingsInput = {
  readonly cluster: ClusterStatus;
  readonly found: Cluster;
  readonly fencing: FencingStatus;
  readonly failover?: FailoverReadiness | undefined;
  readonly now: Date;
  readonly checks?: ServiceCheckFacts;
  /** The findings that only the daemon can make. */
  readonly reported?: readonly Finding[];
};
