/** The registry of the workloads. */
import type { WorkloadKind } from '../workloads/common/workload.ts';
import type { ConfiguredPrimitive } from '../workloads/common/preparation.ts';
import { COMPOSE } from '../workloads/compose/workload.ts';
import { GUEST } from '../workloads/guest/workload.ts';
import { KUBERNETES } from '../workloads/kubernetes/workload.ts';
import { POSTGRES } from '../workloads/postgres/workload.ts';
import { UNITS } from '../workloads/service/workload.ts';
import { VOLUME } from '../workloads/volume/workload.ts';

/** A host is prepared in this order, so that a unit has stopped before its mount point is protected. */
export const WORKLOADS: readonly WorkloadKind[] = [
  KUBERNETES,
  UNITS,
  COMPOSE,
  GUEST,
  POSTGRES,
  VOLUME,
];

export function workloadOf({ agent }: ConfiguredPrimitive): WorkloadKind | undefined {
  return WORKLOADS.find(({ owns }) => owns(agent));
}
