/**
 * Implements `crm explain failover`, which uses the logs to show how long each step of the recovery from a lost node
 * took, or why a service has left a running node.
 */
import {
  clockText,
  type Failover,
  failoversInLog,
  type FailoverStep,
  failoverSteps,
} from '@holdfast/crm-status';
import {
  type Answer,
  type ClusterFacts,
  explainOpenFence,
  type FullAnswer,
  namesText,
  nodesToFence,
  secondsText,
  timeText,
  wayOut,
} from '@holdfast/crm-status/explain';
import { everyResourcePart, primitivesOf } from '@holdfast/status';
import type { DaemonLogLine } from '../../host/daemon-log.ts';
import type { NodeHistory } from '../history/node-history.ts';
import { logFieldsOf } from '../../host/daemon-log.ts';
import { explainLongest, SAME_LOSS_MS } from './failover-steps.ts';
import { type FailureMove, findFailureMoves } from '../history/failure-moves.ts';
import { explainFailureMove } from './failure-move.ts';

export type FailoverQuestion = {
  /** The lost node, or undefined for the most recently lost one. */
  readonly node: string | undefined;
  readonly untilMs: number;
  /** The nodes' logs, with the local node's first. */
  readonly histories: readonly NodeHistory[];
  /** One sentence for each log that is missing, giving the reason. */
  readonly missing: readonly string[];
};

export function explainFailover(facts: ClusterFacts, question: FailoverQuestion): FullAnswer {
  const failover = chooseFailover(facts, question);
  const fence = facts.fences.findLast(
    ({ target, state, action, startedAtMs }) =>
      target === facts.cluster.node &&
      (question.node ?? target) === target &&
      state === 'done' &&
      action !== 'on' &&
      startedAtMs < question.untilMs,
  );
  const move = chooseMove(
    facts,
    question,
    Math.max(failover?.agreedMs ?? 0, fence?.startedAtMs ?? 0),
  );
  return move === undefined
    ? explainLoss(facts, question, failover, fence)
    : explainFailureMove(facts, move);
}

/** Returns the most recent move of a failed resource after `afterMs`. */
function chooseMove(
  { found }: ClusterFacts,
  { node, untilMs, histories }: FailoverQuestion,
  afterMs: number,
): FailureMove | undefined {
  return histories
    .flatMap(({ events }) => findFailureMoves(events, found))
    .filter(
      ({ lastFailure: { node: from, atMs } }) =>
        (node ?? from) === from && atMs > afterMs && atMs < untilMs,
    )
    .sort((a, b) => b.arrival.atMs - a.arrival.atMs)[0];
}

function explainLoss(
  facts: ClusterFacts,
  question: FailoverQuestion,
  failover: Failover | undefined,
  fence: ClusterFacts['fences'][number] | undefined,
): FullAnswer {
  // A node has no log of its own loss.
  const isOwnLoss =
    fence !== undefined &&
    !question.histories.some(({ node }) => node === fence.origin) &&
    fence.startedAtMs > (failover?.agreedMs ?? 0) + SAME_LOSS_MS;
  if (failover === undefined || isOwnLoss) {
    const elsewhere = isOwnLoss ? fence.origin : undefined;
    return {
      ...explainUnknown(facts, question, elsewhere),
      record: question.missing,
      facts: { failover: null, steps: [] },
    };
  }
  const steps = failoverSteps(failover);
  const { events, ...rest } = failover;
  // Fencing reasons are stripped here and fetched from the daemon instead, because the daemon removes secrets from
  // them.
  const told = events.map(
    (line) => `${preciseClockText(line.atMs)}  ${describeEvent(failover, line)}`,
  );
  const answer = explainSteps(facts, failover, steps);
  return {
    ...answer,
    notes: [
      ...answer.notes,
      ...describeEvidence(failover),
      ...describeOtherLosses(failover, question),
    ],
    record: told,
    facts: { failover: rest, steps },
  };
}

function describeEvidence({ powerEvidence, neighborEvidence }: Failover): readonly string[] {
  return [powerEvidence ?? [], neighborEvidence ?? []]
    .flat()
    .map(({ isPresent, text }) => (isPresent ? `evidence: ${text}` : text));
}

/** Lists the other nodes that were lost at the same time. Each has its own explanation. */
function describeOtherLosses(
  { node, observer, agreedMs }: Failover,
  { histories }: FailoverQuestion,
): readonly string[] {
  const others = (histories.find((history) => history.node === observer)?.events ?? [])
    .filter(
      ({ event, atMs }) => event === 'node-lost' && Math.abs(atMs - agreedMs) <= SAME_MOMENT_MS,
    )
    .flatMap((loss) => logFieldsOf(loss).node ?? [])
    .filter((name) => name !== node);
  return others
    .slice(0, 1)
    .map(
      (name) => `nodes lost at the same time: ${namesText(others)} (crm explain failover ${name})`,
    );
}

function describeEvent({ node }: Failover, { event, text, fields }: DaemonLogLine): string {
  if (event === 'node-lost') return `${node} was lost`;
  return fields?.headline ?? text;
}

function preciseClockText(atMs: number): string {
  return `${clockText(atMs)}.${String(Math.floor(atMs) % 1000).padStart(3, '0')}`;
}

/**
 * Returns the most recent failover. If several nodes logged it, a node that performed the recovery is preferred,
 * followed by the local node.
 */
function chooseFailover(
  { found }: ClusterFacts,
  { node, untilMs, histories }: FailoverQuestion,
): Failover | undefined {
  const parts = everyResourcePart(found.resources);
  const instances = new Set(
    parts
      .filter(({ variant }) => variant === 'clone' || variant === 'bundle')
      .flatMap(primitivesOf)
      .map(({ xmlId }) => xmlId),
  );
  // Omit resources that have since been deleted or that ACLs hide.
  const known = new Set(parts.map(({ xmlId }) => xmlId));
  const all = histories
    .flatMap((history) =>
      failoversInLog(history, {
        isKnown: (id) => known.has(id),
        isInstance: (id) => instances.has(id),
      }),
    )
    .filter(
      (each) => (node ?? each.node) === each.node && each.agreedMs < untilMs && !each.isAbandoned,
    );
  const lastMs = Math.max(...all.map(({ agreedMs }) => agreedMs));
  const newestOf = (observer: string): readonly Failover[] =>
    all
      .filter((each) => each.observer === observer && each.agreedMs >= lastMs - SAME_LOSS_MS)
      .slice(-1);
  const accounts = histories.flatMap((history) => newestOf(history.node));
  const proven = accounts.filter(hasRecoveryBegun);
  const newest = proven.reduce<Failover | undefined>(
    (best, each) =>
      best === undefined || (each.node !== best.node && each.agreedMs > best.agreedMs)
        ? each
        : best,
    undefined,
  );
  return newest ?? accounts[0];
}

function hasRecoveryBegun({ fencedMs, resources }: Failover): boolean {
  return fencedMs !== null || resources.some(({ atMs }) => atMs !== null);
}

/**
 * Returns true if this node performed the last recovery and has been running ever since, in which case the other
 * nodes' logs would add nothing.
 */
export function isOwnLogEnough(facts: ClusterFacts, question: FailoverQuestion): boolean {
  const failover = chooseFailover(facts, question);
  if (failover === undefined || !hasRecoveryBegun(failover)) return false;
  const events = question.histories[0]?.events ?? [];
  return !events.some(
    ({ event, atMs }) =>
      (event === 'start' || event === 'node-lost') && atMs > failover.agreedMs + SAME_MOMENT_MS,
  );
}

/** Nodes that are lost together are logged within this interval of each other. */
const SAME_MOMENT_MS = 100;

function explainSteps(
  facts: ClusterFacts,
  failover: Failover,
  steps: readonly FailoverStep[],
): Answer {
  const { node, lastSeenMs, agreedMs, returnedMs, resources } = failover;
  const sinceMs = lastSeenMs ?? agreedMs;
  const lost = `${node} was lost at ${timeText(sinceMs, facts.now)}`;
  const reason =
    steps.map(({ name, ms }) => `${name} ${secondsText(ms)}`).join(', ') ||
    'the log contains no timing information';
  const answer = { reason, notes: [], ways: [], sinceMs };
  if (returnedMs !== null)
    return {
      ...answer,
      state: `${lost} and rejoined after ${secondsText(returnedMs - sinceMs)}; ${failover.observer} moved no resources`,
    };
  const open = nodesToFence(facts).find(({ name }) => name === node && failover.fencedMs === null);
  if (open !== undefined) {
    const fence = explainOpenFence(facts, open);
    return {
      ...answer,
      state: `${lost} and has not been confirmed off yet`,
      notes: [fence.reason],
      ways: fence.ways,
    };
  }
  const [waiting, ...more] = resources
    .filter(({ atMs }) => atMs === null)
    .map(({ resource }) => resource);
  const took = secondsText(steps.reduce((sum, { ms }) => sum + ms, 0));
  const state = `${lost}; ${describeOutcome(failover, took)}`;
  if (waiting !== undefined) {
    const way = wayOut({ purpose: 'to see why', command: `crm explain ${waiting}` });
    return {
      ...answer,
      state,
      notes: [`not recovered: ${namesText([waiting, ...more])}`],
      ways: [way],
    };
  }
  const [longest] = [...steps].sort((a, b) => b.ms - a.ms);
  return {
    ...answer,
    state,
    waysLabel: 'To speed it up',
    ...(longest && explainLongest(facts, failover, longest)),
  };
}

function describeOutcome({ resources, hasUnknownResources }: Failover, took: string): string {
  if (resources.length === 0 && hasUnknownResources)
    return 'its resources are no longer configured, or your ACLs hide them';
  const done = resources.filter(({ atMs }) => atMs !== null);
  if (done.length === 0)
    return resources.length === 0
      ? 'it had no resources that needed to move'
      : 'nothing was recovered';
  const places = [...new Set(done.flatMap(({ node }) => node ?? []))];
  return `${namesText(done.map(({ resource }) => resource))} recovered on ${namesText(places)} after ${took}`;
}

function explainUnknown(
  { cluster }: ClusterFacts,
  { node, histories, missing }: FailoverQuestion,
  elsewhere: string | undefined,
): Answer {
  const logs = namesText(histories.map((history) => history.node));
  const answer = { notes: missing, sinceMs: null };
  if (elsewhere === undefined) {
    const state = `no failover${node === undefined ? '' : ` from ${node}`} has been recorded`;
    return {
      ...answer,
      state,
      reason: `no matching node loss or move after a failure has been logged on ${logs} in the last ${FAILOVER_DAYS} days`,
      ways: [],
    };
  }
  return {
    ...answer,
    state: `${cluster.node} has no record of the last failover`,
    reason: `${cluster.node} was fenced by ${elsewhere} and has no log for that period`,
    ways: [wayOut({ node: elsewhere, command: `crm explain failover ${cluster.node}` })],
  };
}

export const FAILOVER_DAYS = 30;
