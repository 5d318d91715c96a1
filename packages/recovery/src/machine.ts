/**
 * Runs the service checks. The active node has the monitor fail if its check keeps failing for as long as the policy
 * allows. The other nodes run the check over the client network, and only report.
 */
import { isGuestAgent, postponementAfter } from '@holdfast/base';
import { checkHere, planOf } from './active.ts';
import { isCheckable, mayBeLocal } from './circumstances.ts';
import { outageReport } from './outage.ts';
import { passIdOf } from './passes.ts';
import { NO_RECOVERIES, SETTLED_MS } from './policy.ts';
import type { ServiceCheckEffect, ServiceCheckInput, ServiceCheckRecord } from './protocol.ts';
import {
  attempt,
  NO_VERDICT,
  REASON_MAX,
  type Review,
  type ServiceChecks,
  unknownOf,
  type Verdict,
} from './review.ts';
import { endAttempt, failureFor } from './series.ts';
import { followService, type WatchedService } from './watched.ts';

export function newServiceChecks(): ServiceChecks {
  return { watched: new Map(), lastAttempt: 0 };
}

export function stepServiceChecks(
  state: ServiceChecks,
  input: ServiceCheckInput,
  now: number,
): readonly ServiceCheckEffect[] {
  if (input.kind === 'answer') {
    const owner = [...state.watched.values()].find(({ series }) =>
      series.running.has(input.attempt),
    );
    if (owner !== undefined) takeAnswer(owner, input, now);
    return [];
  }
  const { situation } = input;
  const effects: ServiceCheckEffect[] = [];
  const reviews = situation.services.map((service): Review => {
    const { xmlId } = service.resource;
    const watched = followService(state.watched.get(xmlId), service, situation);
    const records = situation.records.filter(({ resource }) => resource === xmlId);
    return { state, situation, service, watched, records, now, effects };
  });
  state.watched = new Map(reviews.map(({ service, watched }) => [service.resource.xmlId, watched]));
  const records = reviews.flatMap((each) => reviewService(each) ?? []);
  return [...effects, { kind: 'report', records }];
}

function takeAnswer(
  watched: WatchedService,
  { attempt: number, answer }: ServiceCheckInput & { readonly kind: 'answer' },
  now: number,
): void {
  endAttempt(watched.series, number, answer, now);
  const { failures } = watched.series;
  if (answer.result === 'failed' && failures !== undefined)
    watched.postponement = postponementAfter(watched.postponement, answer, now, failures.since);
}

function reviewService(review: Review): ServiceCheckRecord | undefined {
  const { situation, service, watched, records } = review;
  // A member reports nothing about a substitute before it has passed.
  watched.hasEverPassed ||= watched.series.passedAt !== undefined || records.length > 0;
  const isHere = service.nodes.includes(situation.self);
  const isServing = records.some(({ isPassing }) => isPassing);
  const verdict = isHere ? checkHere(review) : checkAsClient(review, isServing);
  const active = records.filter(
    ({ node, isPassing }) => isPassing || service.nodes.some(({ name }) => name === node),
  );
  if (isHere ? verdict.isPassing : isServing) watched.isOnTrial = false;
  followHealth(review, isHere ? [verdict] : active);
  return withOutage(review, recordOf(review, verdict));
}

/** A failure ends when the check passes or stays inconclusive on a node that runs the service. */
function followHealth({ situation, watched, now }: Review, verdicts: readonly Verdict[]): void {
  const isOver = verdicts.some(({ isPassing, unknown }) => isPassing || unknown !== undefined);
  watched.passingSince = isOver ? (watched.passingSince ?? now) : undefined;
  if (!isOver) return;
  if (watched.outage !== undefined && situation.wallMs !== undefined)
    watched.recovered = { sinceMs: watched.outage.sinceMs, atMs: Math.round(situation.wallMs) };
  watched.failure = null;
  watched.outage = undefined;
  // A failure is reported only after a while, and its first attempts must keep their announcement.
  if (watched.series.failures === undefined) watched.postponement = undefined;
  if (now - (watched.passingSince ?? now) >= SETTLED_MS) watched.tally = NO_RECOVERIES;
}

function withOutage(
  review: Review,
  record: ServiceCheckRecord | undefined,
): ServiceCheckRecord | undefined {
  const {
    situation: { self },
    service,
    watched,
  } = review;
  if (record === undefined || watched.outage === undefined) return record;
  // The report outlasts a restart by a moment, so it keeps its plan while the service is stopped.
  const plan =
    service.nodes.includes(self) && !isCheckable(service, self) ? undefined : planOf(review);
  return { ...record, outage: outageReport(watched.outage, watched, plan) };
}

function recordOf(review: Review, verdict: Verdict): ServiceCheckRecord | undefined {
  const { situation, service, watched } = review;
  const { failure, tally, recovered } = watched;
  const isHere = service.nodes.includes(situation.self);
  const { isPassing, clientFailure, unknown } = verdict;
  const hasNews = isPassing || (failure ?? clientFailure ?? unknown) !== undefined;
  if (!hasNews && tally.recoveries === 0) return undefined;
  return {
    node: situation.self.name,
    resource: service.resource.xmlId,
    isPassing,
    failure,
    clientFailure: clientFailure ?? null,
    ...(unknown !== undefined && { unknown }),
    ...(recovered !== undefined && { recovered }),
    startLimitMs: null,
    notices: [],
    ...(isHere && activeFields(review, verdict)),
    ...tally,
  };
}

function activeFields(
  review: Review,
  { isPassing, unknown }: Verdict,
): Partial<ServiceCheckRecord> {
  const { situation, service, watched } = review;
  if (watched.failure !== null && watched.isStarting)
    return {
      startLimitMs: planOf(review)?.afterMs ?? null,
      ...(watched.series.failures?.isDefinite === true && { isDefinite: true }),
    };
  if (!isPassing && unknown === undefined) return {};
  const id = passIdOf(service, situation.self);
  return { ...(isPassing ? { passId: id } : { unknownId: id }), notices: watched.series.notices };
}

function checkAsClient(review: Review, isServing: boolean): Verdict {
  const { situation, service, watched } = review;
  const { client, timeoutMs, resource } = service;
  if (client === undefined || !isCheckable(service, situation.self)) return NO_VERDICT;
  // The guest may still be booting.
  if (isGuestAgent(resource.agent) && !isServing) return NO_VERDICT;
  attempt(review, client);
  watched.hasReached ||= watched.series.hasResponded;
  if (mayBeLocal(service) && !watched.hasReached) return NO_VERDICT;
  const clientFailure = failureFor(watched.series, timeoutMs)?.slice(0, REASON_MAX);
  return {
    isPassing: false,
    ...(clientFailure === undefined ? unknownOf(watched.series) : { clientFailure }),
  };
}
