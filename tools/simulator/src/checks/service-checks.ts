/**
 * Checks each node's decisions about its service checks against `docs/operate/service-checks.md`, under any faults. A
 * recovery needs a lasting failure without an excuse, and such a failure of a service that has worked is recovered
 * promptly, unless the backoff applies.
 */
import type { CheckAnswer } from '@holdfast/base';
import type { CheckSituation, ServiceCheckRecord } from '@holdfast/recovery';
import {
  type CheckedService,
  effectiveFailCount,
  everyResourcePart,
  isLastFailure,
} from '@holdfast/status';
import type { Host, World } from '@holdfast/world';
import { REVIEW_GAP_MS, Stopwatch } from './stopwatch.ts';

/** The interval of the check and the time for the reviews, in addition to two attempts that hang. */
const SLACK_MS = 9000;
const PROMPT_RECOVERIES = 2;

export function watchServiceChecks(world: World): void {
  const checkers = new Map<string, Map<string, ServiceChecker>>();
  world.on('daemon-started', ({ node }) => checkers.set(node, new Map()));
  world.on('checks-due', ({ node, situation }) => {
    const known = checkers.get(node);
    const current = situation.services.map((service) => {
      const { xmlId } = service.resource;
      const checker = known?.get(xmlId) ?? new ServiceChecker(world, world.host(node), xmlId);
      checker.onReview(situation, service);
      return [xmlId, checker] as const;
    });
    checkers.set(node, new Map(current));
  });
  world.on('checks-reviewed', ({ node, records }) => {
    for (const record of records) checkers.get(node)?.get(record.resource)?.onReport(record);
  });
  world.on('check-answered', ({ node, resource, answer, startedAt }) => {
    checkers.get(node)?.get(resource)?.onAnswer(answer, startedAt);
  });
  world.on('check-failed', ({ node, resource }) => checkers.get(node)?.get(resource)?.onRecovery());
  world.on('operation-started', ({ node, op }) => {
    if (op.task === 'start') checkers.get(node)?.get(op.resource)?.forgetResults();
  });
}

/** Returns what the service really does: `failed` also stands for a hang, and `other` for a maintenance page. */
export function trueResult(
  { checkFaults }: World,
  { name: node, services }: Host,
  resource: string,
): 'passed' | 'failed' | 'other' {
  const uptimeMs = services.uptimeMs(resource);
  if (uptimeMs === undefined) return 'other';
  const answer = checkFaults.answer({ node, resource }, uptimeMs);
  if (answer?.result === 'passed') return 'passed';
  const isFailed = answer === undefined || (answer.result === 'failed' && !answer.postponeMs);
  return isFailed ? 'failed' : 'other';
}

/** Returns true if anything is going on that the manual may accept as an excuse. */
function mayBeExcused({ cluster, executor }: CheckSituation): boolean {
  return (
    everyResourcePart(cluster.resources).some(({ isManaged }) => !isManaged) ||
    executor.warnings.values().some(({ active }) => active.length > 0)
  );
}

class ServiceChecker {
  readonly #world: World;
  readonly #host: Host;
  readonly #resource: string;
  readonly #stopwatch: Stopwatch;
  /** The start times of the attempts that have failed since the last pass. */
  #failures: number[] = [];
  #hasPassed = false;
  /** Identifies the check and the nodes of the service. Only later attempts count. */
  #place = '';
  #placedAt = 0;
  #timeoutMs = 0;
  #excusedAt = -Infinity;
  #postponedUntil = -Infinity;
  /** An upper bound of the recoveries since the last cleanup. */
  #recoveries = 0;
  #isRecorded = false;

  constructor(world: World, host: Host, resource: string) {
    this.#world = world;
    this.#host = host;
    this.#resource = resource;
    this.#stopwatch = new Stopwatch(world, REVIEW_GAP_MS);
  }

  forgetResults(): void {
    this.#failures = [];
    this.#hasPassed = false;
  }

  onAnswer(answer: CheckAnswer, startedAt: number): void {
    if (answer.result === 'passed') this.#failures = [];
    if (answer.result === 'failed') this.#failures.push(startedAt);
    if (answer.result === 'failed' && answer.postponeMs !== undefined)
      this.#postponedUntil = this.#world.now() + answer.postponeMs;
    this.#hasPassed ||= answer.result === 'passed' && startedAt >= this.#placedAt;
  }

  onRecovery(): void {
    const now = this.#world.now();
    const failingMs = now - Math.min(now, ...this.#failures);
    if (this.#failures.length < 2 || failingMs < this.#timeoutMs)
      this.#report('early-recovery', `is recovered after only ${failingMs} ms of failures`);
    if (now - this.#excusedAt < this.#timeoutMs)
      this.#report('early-recovery', `is recovered ${now - this.#excusedAt} ms after an excuse`);
    this.#recoveries += 1;
    this.#hasPassed = false;
  }

  /** A count that is too high makes the next recovery wait, and a false pass hides an outage. */
  onReport({ recoveries, isPassing }: ServiceCheckRecord): void {
    if (recoveries > this.#recoveries)
      this.#report('wrong-check-report', `counts ${recoveries} recoveries after a cleanup`);
    const isFalsePass =
      isPassing && trueResult(this.#world, this.#host, this.#resource) === 'failed';
    if (this.#stopwatch.heldMs('false pass', isFalsePass) > 2 * this.#timeoutMs + SLACK_MS)
      this.#report('wrong-check-report', 'is reported as passing, although its check fails');
  }

  onReview(situation: CheckSituation, service: CheckedService): void {
    const { cluster, self } = situation;
    const { resource, nodes, timeoutMs, target } = service;
    const now = this.#world.now();
    const isInMaintenance = resource.isMaintenance || self.isMaintenance;
    const place = JSON.stringify([isInMaintenance, target, nodes.map(({ name }) => name)]);
    if (place !== this.#place) {
      this.forgetResults();
      this.#placedAt = now;
    }
    this.#place = place;
    this.#timeoutMs = timeoutMs;
    this.#followCleanups(situation);
    const isHere = nodes.includes(self) && !isInMaintenance;
    if (isHere && (!resource.isManaged || cluster.nodes.some(({ isUnclean }) => isUnclean)))
      this.#excusedAt = now;
    this.#checkOmission(situation, service, isHere);
  }

  #checkOmission(situation: CheckSituation, service: CheckedService, isHere: boolean): void {
    const isDue =
      isHere &&
      this.#hasPassed &&
      this.#world.now() > Math.max(this.#excusedAt, this.#postponedUntil) &&
      trueResult(this.#world, this.#host, this.#resource) === 'failed' &&
      this.#isPrompt(situation, service) &&
      !mayBeExcused(situation);
    const dueMs = this.#stopwatch.heldMs('due', isDue);
    if (dueMs > 2 * this.#timeoutMs + SLACK_MS)
      this.#report('missed-recovery', `has failed its check for ${dueMs} ms without a recovery`);
  }

  #followCleanups({ self }: CheckSituation): void {
    const ops = self.state?.history.find(({ resource }) => resource === this.#resource)?.ops ?? [];
    if (this.#isRecorded && !ops.some(isLastFailure)) this.#recoveries = 0;
    // `failure-retry` also erases a failure that counts toward the threshold.
    this.#isRecorded = ops.some(
      (op) => isLastFailure(op) && (op.checkRecovery ?? 'count') !== 'count',
    );
  }

  /** Returns true if neither the backoff nor the last node's `migration-threshold` can hold the recovery back. */
  #isPrompt({ cluster, self, records }: CheckSituation, service: CheckedService): boolean {
    const { resource, isAgentsOwn, isLoopback } = service;
    const { threshold, failureRetryMs } = resource;
    const isLastChance =
      failureRetryMs === 0 && effectiveFailCount(cluster, resource, self) + 1 >= threshold;
    if (isAgentsOwn || !isLoopback || isLastChance) return false;
    const others = cluster.nodes.filter((each) => each.isOnline && each !== self);
    const tried = records.filter((each) => each.resource === this.#resource && each.recoveries > 0);
    return (
      (others.length === 0 || tried.length < others.length) &&
      this.#recoveries < Math.min(PROMPT_RECOVERIES, threshold)
    );
  }

  #report(checker: string, text: string): void {
    this.#world.report(checker, `${this.#resource} on ${this.#host.name} ${text}`);
  }
}
