/** Explains the step of a failover that took longest. */
import type { Failover, FailoverStep } from '@holdfast/crm-status';
import {
  type Answer,
  type ClusterFacts,
  namesText,
  wayOut,
  type WayOut,
} from '@holdfast/crm-status/explain';

/** All members log the same node loss within this interval, even if their clocks differ slightly. */
export const SAME_LOSS_MS = 30_000;

export function explainLongest(
  facts: ClusterFacts,
  failover: Failover,
  { name }: FailoverStep,
): Pick<Answer, 'notes' | 'ways'> {
  const { node, resources } = failover;
  const longest = (what: string, way: WayOut): Pick<Answer, 'notes' | 'ways'> => ({
    notes: [`longest step: ${what}`],
    ways: [way],
  });
  if (name === 'delayed') {
    const way = wayOut({ purpose: 'see how long the delay must be', command: 'crm fence race' });
    return longest(`the fencing delay that protects ${node} in a network split`, way);
  }
  if (name === 'fenced') {
    const way = wayOut({
      purpose: 'review the fencing operation',
      command: `crm explain fence ${node}`,
    });
    return longest(describeFenceWait(facts, failover), way);
  }
  if (name === 'started') {
    const last = resources.reduce((a, b) => ((b.atMs ?? 0) > (a.atMs ?? 0) ? b : a));
    const way = wayOut({
      purpose: 'see what the resource was waiting for',
      command: `crm history resource ${last.resource}`,
    });
    return longest(`waiting for the ${last.task} of ${last.resource} to finish`, way);
  }
  const setting =
    name === 'noticed' ? 'totem.token' : 'totem.consensus, by default 1.2 times totem.token';
  const purpose =
    'lower totem.token on all nodes, at the risk of fencing a node that is merely slow';
  return longest(
    `waiting for ${node} to respond (${setting})`,
    wayOut({ purpose, command: 'crm corosync edit' }),
  );
}

function describeFenceWait(
  { fences }: ClusterFacts,
  { node, failedFences, isConfirmedByHand, agreedMs }: Failover,
): string {
  const failed =
    failedFences === 0
      ? ''
      : `, after ${failedFences} failed fencing ${failedFences === 1 ? 'attempt' : 'attempts'}`;
  if (isConfirmedByHand) return `waiting for an operator to confirm that ${node} was off${failed}`;
  const fence = fences.find(
    ({ target, state, endedAtMs }) =>
      target === node && state === 'done' && (endedAtMs ?? 0) >= agreedMs - SAME_LOSS_MS,
  );
  const devices =
    fence === undefined || fence.devices.length === 0 ? '' : ` by ${namesText(fence.devices)}`;
  return `waiting for ${node} to be confirmed off${devices}${failed}`;
}
