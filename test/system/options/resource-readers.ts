/** Reads the values that the scheduler uses for resource and operation options. */
import type { CibMetaOptionName, CibOperationOptionName } from '@holdfast/cib';
import { type ClusterResource, resourceStatusTargetRole } from '@holdfast/status';
import type { ResourceGraphAction } from '@holdfast/transition';

export type ResourceReader = {
  readonly of: 'web' | 'c';
  /** Other options that must be set for this option to take effect. */
  readonly beside?: Readonly<Record<string, string>>;
  readonly read: (resource: ClusterResource) => unknown;
  /** Maps the parsed value to what the scheduler should see. Defaults to the value itself. */
  readonly expected?: (meaning: unknown) => unknown;
};

const UNIQUE = { 'globally-unique': 'true', 'clone-max': '9' };
const PROMOTABLE = { promotable: 'true' };

export const RESOURCE: Readonly<Partial<Record<CibMetaOptionName, ResourceReader>>> = {
  priority: { of: 'web', read: ({ priority }) => priority },
  critical: { of: 'web', read: ({ isCritical }) => isCritical },
  'target-role': {
    of: 'c',
    beside: PROMOTABLE,
    read: resourceStatusTargetRole,
    expected: (role) => (role === 'Stopped' || role === 'Unpromoted' ? role : undefined),
  },
  'is-managed': { of: 'web', read: ({ isManaged }) => isManaged },
  maintenance: { of: 'web', read: ({ isMaintenance }) => isMaintenance },
  'resource-stickiness': { of: 'web', read: ({ stickiness }) => stickiness },
  requires: { of: 'web', read: ({ requires }) => requires },
  'migration-threshold': {
    of: 'web',
    read: ({ threshold }) => threshold,
    expected: (score) => (Number(score) < 0 ? 1_000_000 : score),
  },
  'failure-timeout': { of: 'web', read: ({ failureTimeoutMs }) => failureTimeoutMs },
  'failure-retry': { of: 'web', read: ({ failureRetryMs }) => failureRetryMs },
  'multiple-active': { of: 'web', read: ({ multipleActive }) => multipleActive },
  'allow-migrate': { of: 'web', read: ({ isMigratable }) => isMigratable },
  notify: { of: 'c', read: ({ isNotified }) => isNotified },
  ordered: { of: 'c', read: ({ isOrdered }) => isOrdered },
  interleave: { of: 'c', read: ({ isInterleaved }) => isInterleaved },
  'clone-max': { of: 'c', read: ({ instancesMax }) => instancesMax },
  'clone-min': { of: 'c', read: ({ instancesMin }) => instancesMin },
  'clone-node-max': { of: 'c', beside: UNIQUE, read: ({ instancesPerNode }) => instancesPerNode },
  'globally-unique': { of: 'c', read: ({ isUnique }) => isUnique },
  promotable: { of: 'c', read: ({ isPromotable }) => isPromotable },
  'promoted-max': { of: 'c', beside: PROMOTABLE, read: ({ promotedMax }) => promotedMax },
  'promoted-node-max': {
    of: 'c',
    beside: PROMOTABLE,
    read: ({ promotedPerNode }) => promotedPerNode,
  },
};

type Monitor = ResourceGraphAction | undefined;

/**
 * Reads each option from the monitor action in the transition graph. The argument is undefined if there is no such
 * action.
 */
export const OPERATION: Readonly<
  Partial<Record<CibOperationOptionName, (monitor: Monitor) => unknown>>
> = {
  interval: (monitor) => monitor?.intervalMs,
  timeout: (monitor) => monitor?.timeoutMs,
  enabled: (monitor) => monitor !== undefined,
  'start-delay': (monitor) => monitor?.startDelayMs,
};
