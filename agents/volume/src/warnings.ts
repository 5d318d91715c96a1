/** Warnings for the operator about a running volume. */
import type { Warning } from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  drbdSyncWarnings,
  findDrbdProblems,
} from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

export function describeRisks({ name, safety }: DrbdResource): string {
  const fixes = safety?.risks.join('; ') ?? 'use protocol C with fencing or quorum';
  return `${name} could lose writes: ${fixes}. Change drbd.conf, or set allow_data_loss=yes`;
}

export function unguardedWarning(problem: string, prevented: string): Warning {
  const message = `${problem}. Until then, the resource will not ${prevented}`;
  return { code: 'unsafe-configuration', message };
}

export function volumeWarnings(
  { parameters, node = 'NODE' }: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  isPromotable: boolean,
): readonly Warning[] {
  const { name, isGuarded, safety } = resource;
  const warnings: Warning[] = [...(safety?.notices ?? [])];
  const warn = (code: string, message: string): void => {
    warnings.push({ code, message, ...(code === 'common-unread' && { harmless: true }) });
  };
  if (safety !== undefined && !isGuarded && !parameters.allow_data_loss)
    warnings.push(unguardedWarning(describeRisks(resource), 'fail over or restart'));
  if (resource.commonFault !== undefined)
    warn(
      'common-unread',
      `the common section of drbd.conf was not checked: ${resource.commonFault}`,
    );
  // The cluster can know that a disk is current although DRBD does not.
  const problems = findDrbdProblems(status).filter(
    ({ kind, peer }) => !(isPromotable && kind === 'not-up-to-date' && peer === undefined),
  );
  return [...warnings, ...drbdSyncWarnings({ resource: name, node, status }, problems)];
}
