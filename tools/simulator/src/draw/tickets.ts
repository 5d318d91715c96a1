/** Draws the changes of the ticket of a cluster that is one of several sites. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import {
  type ClusterDesign,
  nodeNames,
  type Scenario,
  type Step,
  TICKET_LOSS_POLICIES,
} from '../scenario/scenario.ts';

const KINDS = ['grant', 'grant', 'grant', 'revoke', 'revoke', 'delete', 'standby', 'activate'];

/** Adds a grant at the start, and further changes shortly after the other steps, while their faults are in effect. */
export function withTicketChanges(
  random: Prng,
  cluster: ClusterDesign,
  steps: readonly Step[],
): readonly Step[] {
  if (cluster.ticketLossPolicy === undefined) return steps;
  const stepAt = (atMs: number, kind: string): Step => ({
    atMs,
    kind: `${kind}-ticket`,
    peer: pick(random, nodeNames(cluster)),
  });
  const changes = steps
    .filter(() => random.chance(1, 2))
    .map(({ atMs }) => stepAt(atMs + between(random, 0, 8000), pick(random, KINDS)));
  return [stepAt(0, 'grant'), ...steps, ...changes];
}

const MERGES = 16;
const MERGE_MS = 6000;

/** Draws a run in which partitions change the ticket and merge. Fencing fails, so that no copy is lost with its node. */
export function drawTicketMerges(
  random: Prng,
  nodes: number = pick(random, [2, 2, 3, 3, 4]),
): Omit<Scenario, 'seed' | 'level'> {
  const cluster: ClusterDesign = {
    ...{ nodes, tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: {} },
    ...{ properties: {}, resourceDefaults: {} },
    fencing: 'shared-pdu',
    resources: [{ id: 'web', kind: 'service', monitorS: 10 }],
    ticketLossPolicy: pick(random, TICKET_LOSS_POLICIES),
  };
  const names = nodeNames(cluster);
  const lengthMs = MERGES * MERGE_MS;
  const steps: Step[] = [{ atMs: 0, kind: 'device', value: 'failing', forMs: lengthMs }];
  for (let atMs = 0; atMs < lengthMs; atMs += MERGE_MS) {
    const side = names.filter(() => random.chance(1, 2));
    const groups = [side, names.filter((name) => !side.includes(name))];
    steps.push({ atMs, kind: 'memberships', groups: groups.filter(({ length }) => length > 0) });
    for (let left = between(random, 0, 6); left > 0; left -= 1) {
      const kind = `${pick(random, [...KINDS, 'delete', 'standby', 'activate'])}-ticket`;
      steps.push({ atMs: atMs + between(random, 2000, MERGE_MS), kind, peer: pick(random, names) });
    }
    for (const node of random.chance(1, 4) ? side : [])
      steps.push({ atMs: atMs + 5000, kind: 'restart-daemon', node, forMs: 50 });
  }
  return { cluster, steps, lengthMs };
}
