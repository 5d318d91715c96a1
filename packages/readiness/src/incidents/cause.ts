/** The input and the result of the rules that explain an outage. */
import { shellLine } from '@holdfast/base';
import type { ClusterStatus, FencingStatus, ServiceIncident } from '@holdfast/ipc';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import type { Cluster } from '@holdfast/status';

export type IncidentFacts = {
  readonly found: Cluster;
  readonly cluster: Pick<
    ClusterStatus,
    'node' | 'lost' | 'quorumSinceMs' | 'resourceRetries' | 'resourceWarnings'
  >;
  /** The members that have stopped responding. */
  readonly silent: readonly string[];
  readonly fencing: readonly Pick<FencingStatus['targets'][number], 'node' | 'attempts'>[];
  readonly records: readonly ServiceCheckRecord[];
  /** The resources for which `failure-retry` has just lifted a ban, and thereby erased the failure. */
  readonly retried?: readonly string[];
  /** Set if this node is going to resume without its peer. */
  readonly resumesInMs: number | undefined;
  readonly nowMs: number;
  /** Is called before each simulation. */
  readonly checkpoint?: () => void;
};

export type OutageCause = Pick<ServiceIncident, 'problem'> &
  Partial<Pick<ServiceIncident, 'sinceMs' | 'tried' | 'advice'>> & {
    /** Returns the words after "the cluster will", given the names of the services that share the cause. */
    readonly step?: ((names: string) => string) | undefined;
    readonly atMs?: number | null;
    /** By default, a person is needed if there is no step. */
    readonly needsPerson?: boolean;
  };

export function advise(label: string, ...words: string[]): ServiceIncident['advice'][number] {
  return { label, command: shellLine('crm', ...words) };
}

export function timesText(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}
