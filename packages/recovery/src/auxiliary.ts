/** Decides whether one of several units of a service may fail by itself, without a recovery of the service. */
import { type CheckTarget, MINUS_INFINITY, resourceId } from '@holdfast/base';
import { isSuspensionWarning, type Operation } from '@holdfast/executor';
import {
  type CheckedService,
  checkedPrograms,
  checkFailures,
  type ClusterNode,
  type ClusterResource,
  effectiveFailCount,
  everyResourcePart,
  hasAvailableNodeStatus,
  isKeptOffNode,
  isProgram,
  topAncestorOf,
} from '@holdfast/status';
import { awaitsSuspendedProgram, countedThreshold } from './circumstances.ts';
import type { CheckSituation } from './protocol.ts';

type Situation = Pick<CheckSituation, 'cluster' | 'self' | 'services'>;

export type AuxiliaryUnit = {
  /** The service whose check shows whether it works without the unit. */
  readonly service: CheckedService;
  /** Whether the unit could start on no other node, so that a failed start would keep the whole service down. */
  readonly isLastNode: boolean;
};

export type DeadUnitTreatment =
  | { readonly kind: 'report' }
  | { readonly kind: 'restart-alone' }
  /** The unit is restarted alone if this check passes now. */
  | { readonly kind: 'check'; readonly target: CheckTarget };

/** Decides about a unit that the operation has found dead. `isKnown` is set if it was restarted alone a short while ago. */
export function deadUnitTreatment(
  situation: Situation & Pick<CheckSituation, 'executor'>,
  { resource, task }: Pick<Operation, 'resource' | 'task'>,
  isKnown: boolean,
  now: number,
): DeadUnitTreatment {
  const unit = auxiliaryUnit(situation, resource);
  if (task === 'start') return { kind: unit?.isLastNode === true ? 'restart-alone' : 'report' };
  if (isDisturbedBySuspension(situation, resource, now)) return { kind: 'restart-alone' };
  if (unit === undefined) return { kind: 'report' };
  return isKnown ? { kind: 'restart-alone' } : { kind: 'check', target: unit.service.target };
}

/** Returns undefined if every failure of the unit must be reported. */
export function auxiliaryUnit(situation: Situation, id: string): AuxiliaryUnit | undefined {
  const { cluster, self, services } = situation;
  for (const service of services.filter(
    ({ isAgentsOwn, isSubstitute }) => !isAgentsOwn && !isSubstitute,
  )) {
    const programs = checkedPrograms(service.resource);
    const unit = programs.find(({ xmlId }) => xmlId === id);
    if (unit === undefined) continue;
    const isEligible =
      programs.length > 1 &&
      topAncestorOf(unit).variant === 'group' &&
      programs.every((each) => each.isManaged && countedThreshold(cluster, each) === undefined);
    const isLastNode = cluster.nodes.every(
      (node) => node === self || isExcluded(situation, unit, node),
    );
    return isEligible ? { service, isLastNode } : undefined;
  }
  return undefined;
}

/** Returns true if a recipe's unit may have exited because a program that it needs was stopped by hand. */
export function isDisturbedBySuspension(
  situation: Pick<CheckSituation, 'cluster' | 'executor'>,
  id: string,
  now: number,
): boolean {
  const { cluster, executor } = situation;
  const unit = everyResourcePart(cluster.resources).find(({ xmlId }) => xmlId === id);
  if (unit === undefined || !unit.isManaged || !isProgram(unit) || unit.failureRetryMs === 0)
    return false;
  // The warning of a unit that has failed to start after its own suspension is still active.
  const isOwn = executor.warnings.get(resourceId(id))?.active.some(isSuspensionWarning) === true;
  return !isOwn && awaitsSuspendedProgram(situation, unit, now);
}

function isExcluded({ cluster }: Situation, unit: ClusterResource, node: ClusterNode): boolean {
  return (
    !hasAvailableNodeStatus(node) ||
    checkFailures(cluster).some(
      (each) => each.node === node && each.resource.parent === unit.parent,
    ) ||
    (unit.allowed.get(node.id)?.score ?? 0) <= MINUS_INFINITY ||
    isKeptOffNode(cluster, unit, node) ||
    effectiveFailCount(cluster, unit, node) >= unit.threshold
  );
}

/** Returns true if one of the service's units has failed, although its operation was reported as a success. */
export function hasExitedUnit({ resource }: CheckedService, { executor }: CheckSituation): boolean {
  return checkedPrograms(resource).some(({ xmlId }) =>
    executor.warnings.get(resourceId(xmlId))?.active.some(({ code }) => code === 'unit-exited'),
  );
}
