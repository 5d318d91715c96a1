/** The registry of the workloads. */
import type { WorkloadKind } from '../workloads/common/kind.ts';
import type { ConfiguredPrimitive } from '../workloads/common/preparation.ts';
import { COMPOSE } from '../workloads/compose/kind.ts';
import { GUEST } from '../workloads/guest/kind.ts';
import { KUBERNETES } from '../workloads/kubernetes/kind.ts';
import { POSTGRES } from '../workloads/postgres/kind.ts';
import { UNITS } from '../workloads/units/kind.ts';
import { VOLUME } from '../workloads/volume/kind.ts';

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
