/** Orders anti-colocated resources so that one stops before the other starts (B4.4.1). */
import type { ResourceStatusRole, ClusterResource } from '@holdfast/status';
import { REQUIRED_SAME_NODE } from '../work/relation.ts';
import type { Colocation, SchedulerWork } from '../work/work.ts';
import { orderTasks } from './deferred.ts';

export function orderAgainstEachOther(work: SchedulerWork, colocation: Colocation): void {
  const { dependent, primary, dependentRole, primaryRole } = colocation;
  orderLoss(work, [dependent, dependentRole], [primary, primaryRole]);
  orderLoss(work, [primary, primaryRole], [dependent, dependentRole]);
}

type Side = readonly [resource: ClusterResource, role: ResourceStatusRole | undefined];

function orderLoss(
  work: SchedulerWork,
  [loser, loserRole]: Side,
  [winner, winnerRole]: Side,
): void {
  for (const loss of lossesOf(loserRole)) {
    for (const gain of gainsOf(winnerRole)) {
      orderTasks(work, loser, loss, winner, gain, REQUIRED_SAME_NODE);
    }
  }
}

function lossesOf(role: ResourceStatusRole | undefined): readonly string[] {
  if (role === 'Promoted') return ['demote'];
  return role === 'Unpromoted' ? ['stop', 'promote'] : ['stop'];
}

function gainsOf(role: ResourceStatusRole | undefined): readonly string[] {
  if (role === 'Promoted') return ['promote'];
  return role === 'Unpromoted' ? ['start', 'demote'] : ['start'];
}
