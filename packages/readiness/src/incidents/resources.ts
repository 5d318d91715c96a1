/** The outage of a service of which a resource has failed or is not running. */
import { manualMoves, serviceNames, type ServiceState } from '@holdfast/crm-status';
import {
  type ClusterResource,
  type FailedOperation,
  primitivesOf,
  programName,
  resourceFailureText,
  topAncestorOf,
} from '@holdfast/status';
import { advise, type IncidentFacts, type OutageCause } from './cause.ts';
import { failingCheck } from './checks.ts';
import { explainResource, outlookOf, settledPlacement } from './outlook.ts';

/** The history keeps a failure after its recovery, so an older event does not explain why a service is starting. */
const RECENT_MS = 60_000;

export function resourceCause(facts: IncidentFacts, state: ServiceState): OutageCause {
  const { name, main } = state.service;
  const tied = outlookOf(facts.found).tiedTo(main);
  const nodes = settledPlacement(facts)?.get(name) ?? [];
  const retry = retryCause(facts, state, nodes);
  if (retry !== undefined) return retry;
  if (nodes.length > 0) {
    const step = (names: string): string => `start ${names} on ${serviceNames(nodes)}`;
    return { ...(attemptCause(facts, state) ?? triggerOf(facts, tied)), step };
  }
  const stuck = stuckCause(facts, state);
  if (stuck !== undefined) return stuck;
  const advice = [advise('Why', 'explain', main.xmlId)];
  const clone = tied.find(({ isPromotable }) => isPromotable);
  if (clone === undefined) return { problem: 'no node can take over', advice };
  return {
    problem: `no copy of ${clone.children[0]?.xmlId ?? name} is ready to become the primary`,
    step: () => 'promote a copy as soon as one is known to be current',
    needsPerson: !isElecting(facts, clone),
    advice,
  };
}

/** A further attempt must not withdraw the call for a person. */
function attemptCause(
  { retried = [] }: IncidentFacts,
  { service }: ServiceState,
): OutageCause | undefined {
  const part = service.resources.flatMap(primitivesOf).find(({ xmlId }) => retried.includes(xmlId));
  return (
    part && {
      problem: `${programName(part)} has failed on every available node`,
      needsPerson: true,
      advice: [advise('Logs', 'resource', 'log', part.xmlId)],
    }
  );
}

/** The agents need some time after a start or a demotion to compare their copies. */
function isElecting({ found, nowMs }: IncidentFacts, clone: ClusterResource): boolean {
  const parts = primitivesOf(clone);
  return (
    parts.every(({ active, pending }) => active.length === 0 || pending !== undefined) ||
    found.cib.status.nodes
      .flatMap(({ history }) => history)
      .filter(({ resource }) => parts.some(({ xmlId }) => xmlId === resource))
      .some(({ ops }) => ops.some(({ lastRcChange }) => nowMs - lastRcChange * 1000 < RECENT_MS))
  );
}

function failuresOf(
  { found }: IncidentFacts,
  tops: readonly ClusterResource[],
): readonly FailedOperation[] {
  return found.failures
    .filter(({ resource }) => tops.includes(topAncestorOf(resource)))
    .sort((a, b) => a.entry.lastRcChange - b.entry.lastRcChange);
}

/** Describes the last of the failures. */
function failureCause(failures: readonly FailedOperation[]): OutageCause | undefined {
  const last = failures.at(-1);
  if (last === undefined) return undefined;
  const { resource, node, entry } = last;
  const starts = failures.filter(
    (each) => each.entry.task === 'start' && each.resource.xmlId === resource.xmlId,
  );
  const nodes = serviceNames([...new Set(starts.map((each) => each.node.name))].sort());
  return {
    problem: resourceFailureText(last),
    sinceMs: entry.lastRcChange > 0 ? entry.lastRcChange * 1000 : null,
    tried: nodes === '' ? [] : [`tried to start ${programName(resource)} on ${nodes}`],
    advice: [advise('Logs', 'resource', 'log', resource.xmlId, '--node', node.name)],
  };
}

/** Returns the event that has led to a start. */
function triggerOf(facts: IncidentFacts, tied: readonly ClusterResource[]): OutageCause {
  const { found, cluster, nowMs } = facts;
  const recent = failuresOf(facts, tied).filter(
    ({ resource, entry }) =>
      resource.isFailed ||
      (entry.checkRecovery === undefined && nowMs - entry.lastRcChange * 1000 < RECENT_MS),
  );
  const failure = failingCheck(facts, tied) ?? failureCause(recent);
  if (failure !== undefined) return failure;
  const lost = cluster.lost.find(({ sinceMs }) => nowMs - sinceMs < 2 * RECENT_MS);
  if (lost !== undefined) return { problem: `${lost.node} has left the cluster` };
  const left = found.nodes.find(
    ({ isOnline, isStandby, isLeaving }) => isOnline && (isStandby || isLeaving),
  );
  return {
    problem:
      left === undefined
        ? 'a start or a move is in progress'
        : `${left.name} is ${left.isLeaving ? 'shutting down' : 'in standby'}`,
  };
}

/** The timers of `failure-retry` and of repeated failures belong to the controller, so the scheduler does not know them. */
function retryCause(
  facts: IncidentFacts,
  { service }: ServiceState,
  nodes: readonly string[],
): OutageCause | undefined {
  const ids = service.resources.flatMap(primitivesOf).flatMap(({ id, xmlId }) => [id, xmlId]);
  const [retry] = (facts.cluster.resourceRetries ?? [])
    .filter(
      ({ resource, node }) =>
        ids.includes(resource) && (nodes.length === 0 || nodes.includes(node)),
    )
    .sort((a, b) => a.inMs - b.inMs);
  const cause = failureCause(failuresOf(facts, service.resources));
  if (retry === undefined || cause === undefined) return undefined;
  return {
    ...cause,
    step: (names) => `try again to start ${names}`,
    atMs: facts.nowMs + retry.inMs,
    needsPerson: true,
  };
}

/** Returns undefined if the service only waits for a promotion, or if the scheduler gives no reason. */
function stuckCause(facts: IncidentFacts, { service }: ServiceState): OutageCause | undefined {
  // A service that waits for its volume is explained by that volume.
  const clones = service.resources.filter(
    ({ isPromotable, children }) =>
      isPromotable && children.every(({ role }) => role !== 'Promoted'),
  );
  for (const top of clones.length > 0 ? clones : service.resources) {
    const answer = explainResource(facts, top.xmlId);
    if (answer === undefined) continue;
    const { unmanagedBy, parts } = answer;
    const isRunning = top.variant === 'clone' && parts.some(({ next }) => next !== undefined);
    const held = isRunning ? [] : parts.map(({ stoppedBy, keptBy }) => [...stoppedBy, ...keptBy]);
    const causes = [unmanagedBy, ...held].find((each) => each.length > 0);
    if (causes === undefined) continue;
    const problem = [...new Set(causes.map(({ text }) => text))].join('; ');
    // The commands must bring back the whole service, and not only the part that explains its outage.
    const { wayOut } = top.isPromotable
      ? (explainResource(facts, service.main.xmlId) ?? {})
      : answer;
    const commands =
      wayOut?.isEnough === true ? [...wayOut.commands, ...releaseCommands(facts, top)] : [];
    return withRemedy(facts, top, problem, [...new Set(commands)]);
  }
  return undefined;
}

/** The services that wait for `top` share its incident, and a manual move or ban may keep one of them down as well. */
function releaseCommands(facts: IncidentFacts, top: ClusterResource): readonly string[] {
  const { found, nowMs } = facts;
  const tied = outlookOf(found).tiedTo(top);
  return manualMoves(found, new Date(nowMs))
    .filter(({ resource }) => tied.some(({ xmlId }) => xmlId === resource))
    .flatMap(({ resource }) => explainResource(facts, resource)?.wayOut?.commands ?? []);
}

function withRemedy(
  facts: IncidentFacts,
  top: ClusterResource,
  problem: string,
  commands: readonly string[],
): OutageCause {
  const cleanups = commands.filter((each) => each.startsWith('crm resource cleanup '));
  const failure = failureCause(failuresOf(facts, [top]));
  if (failure !== undefined && cleanups.length > 0) {
    const cleanup = { label: 'Once fixed', command: cleanups.join('; ') };
    return { ...failure, advice: [...(failure.advice ?? []), cleanup] };
  }
  // Other remedies delete constraints or end maintenance, which needs the explanation around them.
  const isSafe =
    commands.length > 0 &&
    commands.every((each) => /^crm (node online|resource clear) /.test(each));
  const fix = { label: 'Fix', command: commands.join('; ') };
  return { problem, advice: [isSafe ? fix : advise('Options', 'explain', top.xmlId)] };
}
