/** The registry of the workloads. No other file of this directory imports one. */
import type { ChangeIdentity } from '@holdfast/crm-status';
import type { Storage, Workload, WorkloadPart } from '../workloads/common/workload.ts';
import type { ConfiguredPrimitive } from '../workloads/common/preparation.ts';
import { COMPOSE } from '../workloads/compose/workload.ts';
import { GUEST } from '../workloads/guest/workload.ts';
import { KUBERNETES } from '../workloads/kubernetes/workload.ts';
import { POSTGRES } from '../workloads/postgres/workload.ts';
import { HOT_STANDBY } from '../workloads/service/hot-standby/hosts.ts';
import { SERVICE } from '../workloads/service/workload.ts';
import { VOLUME } from '../workloads/volume/workload.ts';

/** A host is prepared in this order, so that a unit has stopped before its mount point is protected. */
export const WORKLOADS: readonly WorkloadPart[] = [
  KUBERNETES,
  SERVICE,
  COMPOSE,
  HOT_STANDBY,
  GUEST,
  POSTGRES,
  VOLUME,
];

export const STORAGE: readonly Storage[] = WORKLOADS.flatMap(({ storage }) => storage ?? []);

export function workloadOf({
  agent,
}: Pick<ConfiguredPrimitive, 'agent'>): WorkloadPart | undefined {
  return WORKLOADS.find(({ owns }) => owns(agent));
}

/** Returns the workload whose recipe has made this change. */
export function workloadOfChange({ kind }: ChangeIdentity): Workload | undefined {
  return WORKLOADS.filter((each): each is Workload => 'name' in each).find(
    ({ name }) => kind === `setup ${name}`,
  );
}
