/** Makes some clusters one of several sites, with a service that needs a ticket. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { nodeNames, type Scenario, type Step, TICKET_LOSS_POLICIES } from '../scenario/scenario.ts';

const KINDS = ['grant', 'grant', 'grant', 'revoke', 'revoke', 'delete', 'standby', 'activate'];

/** Adds a grant at the start, and further changes shortly after the other steps, while their faults are in effect. */
export function withTicket(random: Prng, scenario: Scenario): Scenario {
  const { cluster, steps, lengthMs } = scenario;
  if (cluster.isExplained === true || !random.chance(1, 8)) return scenario;
  const stepAt = (atMs: number, kind: string): Step => ({
    atMs,
    kind: `${kind}-ticket`,
    peer: pick(random, nodeNames(cluster)),
  });
  const changes = steps
    .filter(() => random.chance(1, 2))
    .map(({ atMs }) => stepAt(atMs + between(random, 0, 8000), pick(random, KINDS)));
  return {
    ...scenario,
    cluster: { ...cluster, ticketLossPolicy: pick(random, TICKET_LOSS_POLICIES) },
    steps: [stepAt(0, 'grant'), ...steps, ...changes.filter(({ atMs }) => atMs < lengthMs)],
  };
}
