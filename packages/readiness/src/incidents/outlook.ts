/** Asks the scheduler where the services end up, so that an announcement cannot differ from its rules. */
import { epochMs, nodeName } from '@holdfast/base';
import { serviceStates } from '@holdfast/crm-status';
import { schedule, type Schedule, simulateNodeLoss, withFailedCheck } from '@holdfast/scheduler';
import {
  type CheckedService,
  checkedServices,
  type Cluster,
  downServices,
  tiedResources,
} from '@holdfast/status';
import type { IncidentFacts } from './cause.ts';

/** The nodes of each service. One that stays down has none. */
type Placement = ReadonlyMap<string, readonly string[]>;

type Explanation = ReturnType<NonNullable<Schedule['ledger']>['explain']>;

type Outlook = {
  readonly checks: readonly CheckedService[];
  readonly tiedTo: ReturnType<typeof tiedResources>;
  readonly placements: Map<string, Placement | undefined>;
  readonly explanations: Map<string, Explanation>;
  ledger?: Schedule['ledger'];
};

/** Limits the time that one state of the cluster costs if many checks fail at once. */
const SIMULATIONS_MAX = 8;

const outlooks = new WeakMap<Cluster, Outlook>();

export function outlookOf(found: Cluster): Outlook {
  const outlook: Outlook = outlooks.get(found) ?? {
    checks: checkedServices(found),
    tiedTo: tiedResources(found),
    placements: new Map(),
    explanations: new Map(),
  };
  outlooks.set(found, outlook);
  return outlook;
}

/** Returns the placement once the cluster has settled, or undefined if it was not calculated. */
export function settledPlacement(
  { found, silent, nowMs, checkpoint }: IncidentFacts,
  check?: Parameters<typeof withFailedCheck>[1],
): Placement | undefined {
  const { placements } = outlookOf(found);
  const key = JSON.stringify([silent, check]);
  if (placements.has(key) || (check !== undefined && placements.size >= SIMULATIONS_MAX))
    return placements.get(key);
  checkpoint?.();
  const now = epochMs(nowMs);
  const outcome = unlessSchedulerFails(() =>
    simulateNodeLoss({
      cib: check === undefined ? found.cib : withFailedCheck(found.cib, check, now),
      now,
      nodes: silent.map(nodeName),
      action: silent.length > 0 ? 'fence' : 'standby',
      isQuorate: true,
      trialsMax: 0,
      checkpoint: () => undefined,
    }),
  );
  placements.set(key, outcome && placementOf(outcome.cluster));
  return placements.get(key);
}

function placementOf(settled: Cluster): Placement {
  const down = new Set(
    downServices(settled).flatMap(({ top, reason }) => (reason === 'starting' ? [] : top)),
  );
  return new Map(
    serviceStates(settled, []).map(({ service, nodes }) => [
      service.name,
      service.resources.some((top) => down.has(top)) ? [] : nodes,
    ]),
  );
}

export function explainResource({ found, nowMs }: IncidentFacts, id: string): Explanation {
  const outlook = outlookOf(found);
  return unlessSchedulerFails(() => {
    outlook.ledger ??= schedule({ cib: found.cib, now: epochMs(nowMs), explain: true }).ledger;
    if (!outlook.explanations.has(id)) outlook.explanations.set(id, outlook.ledger?.explain(id));
    return outlook.explanations.get(id);
  });
}

/** The DC reports a scheduler that fails. The outage that results from it must still be announced. */
function unlessSchedulerFails<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}
