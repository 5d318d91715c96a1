/** All kinds of steps, by name. */
import { CHECK_FAULTS } from './check-faults.ts';
import { CLIENT_FAULTS } from './client-faults.ts';
import { CLUSTER_ACTIONS } from './cluster-actions.ts';
import { CONFIGURATION_ACTIONS } from './configuration-actions.ts';
import { FENCING_ACTIONS } from './fencing-actions.ts';
import { HOST_FAULTS } from './host-faults.ts';
import { MESSAGE_DAMAGE } from './message-damage.ts';
import { NEIGHBOR_FAULTS } from './neighbor-faults.ts';
import { NETWORK_FAULTS } from './network-faults.ts';
import { POSTGRES_ACTIONS } from './postgres-actions.ts';
import { POSTGRES_FAULTS } from './postgres-steps.ts';
import { SBD_FAULTS } from './sbd-faults.ts';
import { REPORT_FAULTS } from './report-faults.ts';
import { TENANT_FAULTS } from './tenants.ts';
import { SECOND_CLUSTER } from './second-cluster.ts';
import { SITE_FAULTS } from './site-faults.ts';
import type { StepKind, StepKinds } from './step-kind.ts';
import { TICKET_ACTIONS } from './ticket-actions.ts';
import { VOLUME_FAULTS } from './volume-faults.ts';
import { WATCHDOG_ACTIONS } from './watchdog-actions.ts';

export const FAULTS: StepKinds = {
  ...HOST_FAULTS,
  ...NETWORK_FAULTS,
  ...NEIGHBOR_FAULTS,
  ...CLIENT_FAULTS,
  ...SBD_FAULTS,
  ...SECOND_CLUSTER,
  ...TENANT_FAULTS,
  ...REPORT_FAULTS,
  ...MESSAGE_DAMAGE,
  ...SITE_FAULTS,
  ...VOLUME_FAULTS,
  ...POSTGRES_FAULTS,
  ...CHECK_FAULTS,
};

export const OPERATOR_ACTIONS: StepKinds = {
  ...CONFIGURATION_ACTIONS,
  ...CLUSTER_ACTIONS,
  ...FENCING_ACTIONS,
  ...TICKET_ACTIONS,
  ...WATCHDOG_ACTIONS,
  ...POSTGRES_ACTIONS,
};

export const STEP_KINDS: StepKinds = { ...FAULTS, ...OPERATOR_ACTIONS };

export function stepKind(name: string): StepKind {
  const kind = STEP_KINDS[name];
  if (kind === undefined) throw new Error(`there is no kind of step named ${name}`);
  return kind;
}

/** Returns true if the check of the explanations understands the consequences of the kind. */
export function isExplainableKind(name: string): boolean {
  return name in FAULTS
    ? !['stall', 'wrong-sbd-file'].includes(name)
    : stepKind(name).isExplainable === true;
}
