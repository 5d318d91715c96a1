/** Runs the trials that only the full explanation needs: one for every stopped part, score term and action. */
import type { Cluster, ClusterResource } from '@holdfast/status';
import { triedActionReason } from './action-reasons.ts';
import { rejectedStandings, type ResourceScheduleExplanation } from './resource-explanation.ts';
import { explainedPartsOf } from './place.ts';
import { isPartRunningQuestion, nodeCalled, resourceCalled } from './questions.ts';
import { roleStandingsOf } from './roles.ts';
import { triedTerms } from './score-trials.ts';
import { nodeEntryOf } from './standing.ts';
import { sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';

export function withEverythingTried(
  trials: ScheduleTrials,
  resource: ClusterResource,
  found: ResourceScheduleExplanation,
): ResourceScheduleExplanation {
  const { cluster } = trials.calculation;
  const { id, parts, standings, roles, unmanagedBy } = found;
  const actions = found.actions.map((action) => triedActionReason(trials, action));
  if (unmanagedBy.length > 0) return { ...found, actions };
  const primitives = explainedPartsOf(resource);
  const rejected = rejectedStandings(standings, parts);
  return {
    ...found,
    actions,
    parts: parts.map((part, index) => {
      const own = primitives[index];
      if (parts.length < 2 || part.next !== undefined || own === undefined) return part;
      return { ...part, stoppedBy: sufficientCauses(trials, isPartRunningQuestion(cluster, own)) };
    }),
    standings: standings.map((standing) => {
      const barriers = rejected.includes(standing) ? standing.barriers : [];
      const scoreIn = (after: Cluster): number => placementScore(after, id, standing.node);
      return { ...standing, terms: triedTerms(trials, { ...standing, barriers, scoreIn }) };
    }),
    roles: roles.map((role) => {
      const scoreIn = (after: Cluster): number => promotionScore(after, id, role.node);
      return { ...role, terms: triedTerms(trials, { ...role, scoreIn }) };
    }),
  };
}

function placementScore(cluster: Cluster, id: string, name: string): number {
  const [resource, node] = [resourceCalled(cluster, id), nodeCalled(cluster, name)];
  return (resource && node && nodeEntryOf(resource, node)?.score) ?? 0;
}

function promotionScore(cluster: Cluster, id: string, name: string): number {
  const clone = resourceCalled(cluster, id);
  return (clone && roleStandingsOf(cluster, clone).find(({ node }) => node === name)?.score) ?? 0;
}
