/** Decides which constraints protect data. Advice gets the command that deletes a constraint only from here. */
import { INFINITY } from '@holdfast/base';
import { parseRole } from '../model/literals.ts';
import type { Configuration, Constraint, Rule } from '../model/model.ts';
import { isDrbdFenceConstraint, isNodeRecordName } from './find-records.ts';

export type DataProtection =
  /** DRBD's fence-peer handler keeps a copy that has missed writes from being promoted. */
  | 'outdated-copy'
  /** A rule places a resource according to an agent's data record. */
  | 'reads-record'
  /** A resource must run with the promoted copy. Elsewhere, it would use other data. */
  | 'follows-primary'
  | 'ticket';

/** Replaces the command that would delete a constraint of the kind `outdated-copy`. */
export const OUTDATED_COPY_ADVICE =
  'restore the replication link and wait for the resynchronization, after which DRBD removes the constraint; see crm volume status';

/** Accompanies advice to override quorum. Only an absent node may have the record that this node's copy is outdated. */
export const QUORUM_OVERRIDE_LOSS = 'newer data on an absent node may be lost';

/** Returns how the constraint protects data, or undefined if it only expresses a preference. */
export function dataProtectionOf(constraint: Constraint): DataProtection | undefined {
  switch (constraint.kind) {
    case 'location':
      if (isDrbdFenceConstraint(constraint.id, constraint.rules)) return 'outdated-copy';
      return constraint.rules.some(readsRecord) ? 'reads-record' : undefined;
    case 'colocation': {
      const { what, score } = constraint;
      const roles = what.kind === 'pair' ? [what.primaryRole] : what.sets.map(({ role }) => role);
      return score === INFINITY && roles.map(parseRole).includes('Promoted')
        ? 'follows-primary'
        : undefined;
    }
    case 'ticket':
      return 'ticket';
    case 'order':
      return undefined;
  }
}

export function findDataProtection(
  { constraints }: Configuration,
  id: string,
): DataProtection | undefined {
  const constraint = constraints.find((each) => each.id === id);
  return constraint && dataProtectionOf(constraint);
}

/** Returns a command that deletes those of the constraints that protect no data, or undefined if there are none. */
export function deleteConstraintsCommand(
  configuration: Configuration,
  ids: readonly string[],
): string | undefined {
  const harmless = ids.filter((id) => findDataProtection(configuration, id) === undefined);
  return harmless.length === 0 ? undefined : `crm configure delete ${harmless.join(' ')}`;
}

function readsRecord({ expressions, scoreAttribute = '' }: Rule): boolean {
  return (
    isNodeRecordName(scoreAttribute) ||
    expressions.some((each) =>
      each.kind === 'rule'
        ? readsRecord(each.rule)
        : each.kind === 'attribute' && isNodeRecordName(each.attribute),
    )
  );
}
