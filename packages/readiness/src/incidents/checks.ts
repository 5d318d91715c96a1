/** The outage of a service that runs, but fails its check. Its node reports what the recovery policy has planned. */
import { serviceNames, type ServiceState } from '@holdfast/crm-status';
import { checkFailingSinceMs } from '@holdfast/findings/producers';
import type { CheckOutage, ServiceCheckRecord } from '@holdfast/recovery';
import {
  type CheckedService,
  checkedPrograms,
  checkTargetText,
  type ClusterResource,
  programName,
  topAncestorOf,
} from '@holdfast/status';
import { advise, type IncidentFacts, type OutageCause, timesText } from './cause.ts';
import { outlookOf, settledPlacement } from './outlook.ts';

type FailingCheck = Pick<OutageCause, 'problem' | 'sinceMs'> & {
  readonly check: CheckedService;
  readonly records: readonly ServiceCheckRecord[];
  /** The report of the node that runs the service. */
  readonly current: ServiceCheckRecord | undefined;
};

/** A service that has just arrived on its last node may only be slow to start. */
const PATIENCE_MS = 60_000;
/** A manual move must not race with the automatic one. */
const MANUAL_MOVE_MS_MIN = 30_000;
const EXIT_WARNINGS = new Set(['unit-exited', 'container-failed']);

/** The reports outlast the stop of the service, so they also explain a recovery in progress. */
export function failingCheck(
  facts: IncidentFacts,
  tops: readonly ClusterResource[],
): FailingCheck | undefined {
  for (const check of outlookOf(facts.found).checks) {
    if (!tops.includes(topAncestorOf(check.resource))) continue;
    const records = facts.records.filter(
      ({ resource, failure }) => resource === check.resource.xmlId && failure !== null,
    );
    const current = records.find(({ node }) => check.nodes.some(({ name }) => name === node));
    const shown = current ?? records[0];
    if (shown === undefined) continue;
    const problem = `the check of ${checkTargetText(check)} failed on ${shown.node}: ${shown.failure ?? ''}`;
    return { check, records, current, problem, sinceMs: checkFailingSinceMs(records) };
  }
  return undefined;
}

export function checkCause(
  facts: IncidentFacts,
  state: ServiceState,
  all: readonly ServiceState[],
): OutageCause | undefined {
  const failing = failingCheck(facts, state.service.resources);
  if (failing === undefined) return undefined;
  const { current } = failing;
  const node = current?.node ?? state.nodes[0] ?? '';
  const logs = advise('Logs', 'resource', 'log', state.service.name, '--node', node);
  const exits = exitedPrograms(facts, failing.check, node).map(
    (name) => `tried to start the failed ${name} again`,
  );
  const cause = { ...failing, tried: [...triedText(failing, node), ...exits], advice: [logs] };
  if (current?.outage === undefined)
    return { ...cause, step: () => `wait for the check to pass on ${node}` };
  const { advice = [], ...planned } = plannedStep(
    facts,
    { ...failing, ...current.outage, node },
    state,
    all,
  );
  const result = { ...cause, ...planned, advice: [...advice, logs] };
  const { step, atMs = null } = planned;
  if (step === undefined || atMs === null || cause.tried.length === 0) return result;
  // The previous recovery may still prove successful.
  return { ...result, step: (names) => `${step(names)} unless the check passes` };
}

function plannedStep(
  facts: IncidentFacts,
  failing: FailingCheck & CheckOutage & { readonly node: string },
  state: ServiceState,
  all: readonly ServiceState[],
): Partial<OutageCause> {
  const { check, node, next: recovery, atMs, isBackoff, sinceMs } = failing;
  const isLasting = facts.nowMs - sinceMs >= PATIENCE_MS;
  if (failing.isExcused)
    return { step: () => 'wait, because a restart would not help', needsPerson: isLasting };
  if (recovery === null) return {};
  const placement = settledPlacement(facts, { resource: check.resource.xmlId, node, recovery });
  const needsPerson = isBackoff && isLasting;
  const planned = { atMs, needsPerson };
  const nodes = placement?.get(state.service.name);
  if (nodes === undefined) return { ...planned, step: (names) => `restart or move ${names}` };
  if (nodes.includes(node))
    return {
      atMs,
      needsPerson: needsPerson || (isLasting && exitedPrograms(facts, check, node).length > 0),
      step: () => `restart ${programsText(check)} on ${node}`,
    };
  const [target] = nodes;
  if (target === undefined)
    return { ...planned, needsPerson: true, step: (names) => `give up ${names} on ${node}` };
  const others = all.filter(
    (each) =>
      each !== state &&
      each.nodes.join() === node &&
      placement?.get(each.service.name)?.join() === target,
  );
  const moved = [state, ...others].map(({ service }) => service);
  const { main } = moved.find((each) => each.main.isPromotable) ?? state.service;
  const move = advise('Move now', 'resource', 'move', main.xmlId, target, '--until-done');
  return {
    ...planned,
    step: () => `move ${serviceNames(moved.map(({ name }) => name))} to ${target}`,
    advice: mayMoveNow(facts, failing) ? [move] : [],
  };
}

/** A move is offered only after a restart has not helped, and never back to a node that has failed. */
function mayMoveNow({ nowMs }: IncidentFacts, { records, current }: FailingCheck): boolean {
  const { atMs, recoveries = 0 } = current?.outage ?? {};
  return records.length === 1 && recoveries > 0 && (atMs ?? 0) - nowMs >= MANUAL_MOVE_MS_MIN;
}

/** Their monitors restart these programs without reporting a failure, so one more restart is unlikely to help. */
function exitedPrograms(
  { cluster: { resourceWarnings = [] } }: IncidentFacts,
  check: CheckedService,
  node: string,
): readonly string[] {
  const exits = resourceWarnings.filter(
    (each) => each.node === node && EXIT_WARNINGS.has(each.code),
  );
  return checkedPrograms(check.resource)
    .filter(({ xmlId }) => exits.some(({ resource }) => resource === xmlId))
    .map(programName);
}

function programsText({ resource }: CheckedService): string {
  return serviceNames(checkedPrograms(resource).map(programName));
}

function triedText({ check, records }: FailingCheck, node: string): readonly string[] {
  const count = records.reduce((sum, { outage }) => sum + (outage?.recoveries ?? 0), 0);
  const left = records.find((each) => check.nodes.every(({ name }) => name !== each.node));
  if (left === undefined)
    return count === 0 ? [] : [`restarted ${programsText(check)} on ${node} ${timesText(count)}`];
  const earlier = count > 1 ? [`restarted or moved ${timesText(count - 1)}`] : [];
  return [...earlier, `moved from ${left.node} to ${node}`];
}
