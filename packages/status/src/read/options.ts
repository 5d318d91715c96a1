/** Reads the cluster options for one calculation (A1.3). */
import { type EpochMs, MINUS_INFINITY } from '@holdfast/base';
import {
  type Cib,
  type CibClusterOption,
  clusterOption,
  type CibClusterOptionName,
  clusterOptionText,
  type Configuration,
  everyResource,
  hasRule,
  isHotStandbyOnly,
  metaOption,
  type NvSet,
  mergeNvSets,
} from '@holdfast/cib';
import type { ClusterStatusOptions, RuleFreeDefaults, NoQuorumPolicy } from '../model/cluster.ts';

type Read = <Name extends CibClusterOptionName>(name: Name) => CibClusterOption<Name>;

export function readClusterOptions(cib: Cib, now: EpochMs): ClusterStatusOptions {
  const read: Read = (name) => clusterOption(cib.configuration, name, { now });
  const isFencing = read('stonith-enabled');
  return {
    isQuorate: cib.quorate,
    quorumPolicy: quorumPolicyOf(cib, read('no-quorum-policy'), isFencing),
    isFencing,
    isHotStandbyOnly: isHotStandbyOnly(cib.configuration),
    isStartupFencing: isFencing && read('startup-fencing'),
    fencingAction: read('stonith-action'),
    hasWatchdog: read('have-watchdog'),
    isFencingConcurrent: read('concurrent-fencing'),
    priorityFencingDelayMs: read('priority-fencing-delay'),
    nodePendingTimeoutMs: read('node-pending-timeout'),
    fencesRemoteWithoutQuorum: read('fence-remote-without-quorum'),
    fencingTimeout: clusterOptionText(cib.configuration, 'stonith-timeout', { now }),
    clusterDelay: clusterOptionText(cib.configuration, 'cluster-delay', { now }),
    ...restOf(read),
    ...healthOf(read),
  };
}

export function readRuleFreeDefaults({
  resourceDefaults,
  opDefaults,
}: Configuration): RuleFreeDefaults {
  const steady = (sets: readonly NvSet[]) => (hasRule(sets) ? undefined : mergeNvSets(sets));
  return { meta: steady(resourceDefaults), options: steady(opDefaults) };
}

function restOf(
  read: Read,
): Pick<
  ClusterStatusOptions,
  | 'isSymmetric'
  | 'isMaintenance'
  | 'isStartFailureFatal'
  | 'probes'
  | 'batchLimit'
  | 'migrationLimit'
  | 'stopsAll'
  | 'stopsRemoved'
  | 'cancelsRemoved'
  | 'placement'
  | 'isShutdownLock'
  | 'shutdownLockLimitMs'
  | 'clusterName'
> {
  return {
    isSymmetric: read('symmetric-cluster'),
    isMaintenance: read('maintenance-mode'),
    isStartFailureFatal: read('start-failure-is-fatal'),
    probes: read('enable-startup-probes'),
    batchLimit: read('batch-limit'),
    migrationLimit: read('migration-limit'),
    stopsAll: read('stop-all-resources'),
    stopsRemoved: read('stop-removed-resources'),
    cancelsRemoved: read('cancel-removed-actions'),
    placement: read('placement-strategy'),
    isShutdownLock: read('shutdown-lock'),
    shutdownLockLimitMs: read('shutdown-lock-limit'),
    clusterName: read('cluster-name'),
  };
}

function healthOf(
  read: Read,
): Pick<
  ClusterStatusOptions,
  'healthStrategy' | 'healthBase' | 'healthGreen' | 'healthYellow' | 'healthRed'
> {
  const healthStrategy = read('node-health-strategy');
  const fixed = { healthStrategy, healthBase: 0, healthGreen: 0, healthYellow: 0, healthRed: 0 };
  switch (healthStrategy) {
    case 'none':
      return fixed;
    case 'migrate-on-red':
      return { ...fixed, healthRed: MINUS_INFINITY };
    case 'only-green':
      return { ...fixed, healthRed: MINUS_INFINITY, healthYellow: MINUS_INFINITY };
    case 'progressive':
    case 'custom':
      return {
        healthStrategy,
        healthBase: healthStrategy === 'progressive' ? read('node-health-base') : 0,
        healthGreen: read('node-health-green'),
        healthYellow: read('node-health-yellow'),
        healthRed: read('node-health-red'),
      };
  }
}

/** The `fence` policy applies only if fencing is enabled and the cluster has had quorum (A1.3.1). */
function quorumPolicyOf(
  cib: Cib,
  policy: CibClusterOption<'no-quorum-policy'>,
  isFencing: boolean,
): NoQuorumPolicy {
  if (policy !== 'fence') return policy;
  const hasPanicked = Number(cib.attributes['no-quorum-panic'] ?? '0') !== 0;
  return isFencing && (cib.quorate || hasPanicked) ? 'fence' : 'stop';
}

/** Returns true if any resource or the resource defaults provide or require unfencing, ignoring rules (A1.3.2). */
export function usesUnfencing({ configuration }: Cib): boolean {
  const asks = (sets: readonly NvSet[]): boolean =>
    sets.some(({ pairs }) =>
      pairs.some(({ name, value }) => {
        if (name !== 'provides' && name !== 'requires') return false;
        return metaOption(new Map([[name, value]]), name) === 'unfencing';
      }),
    );
  if (asks(configuration.resourceDefaults)) return true;
  for (const { meta } of everyResource(configuration.resources)) if (asks(meta)) return true;
  return false;
}
