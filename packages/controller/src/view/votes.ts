/** The configured votes inside and outside the current view. */
import type { NodeName } from '@holdfast/base';
import type { PartitionRules } from '../inputs-and-effects.ts';
import type { ControllerState } from '../state.ts';
import { lastVoteCount } from '../quorum-status.ts';

export function partitionRulesOf({ quorum, config }: ControllerState): PartitionRules {
  return lastVoteCount(quorum).rules ?? config.partitionRules;
}

export function configuredNodeVotes({ config }: ControllerState): number {
  return [...config.votes.values()].reduce((sum, votes) => sum + votes, 0);
}

export function absentNodeVotes({ config, view }: ControllerState): number {
  const members = view.kind === 'none' ? [] : view.members;
  return [...config.votes].reduce(
    (sum, [id, votes]) => sum + (members.includes(id) ? 0 : votes),
    0,
  );
}

export function absentNodeNames({ config, view }: ControllerState): readonly NodeName[] {
  const members = view.kind === 'none' ? [] : view.members;
  return [...config.names].filter(([id]) => !members.includes(id)).map(([, name]) => name);
}
