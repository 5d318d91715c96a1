/** Checks the processes of the service, and runs its health and readiness checks. */
import {
  failed,
  monitorServiceProcess,
  OCF,
  operationBudgetMs,
  type Outcome,
  type ServiceProcess,
  startServiceProcess,
  success,
  type TimedAgentContext,
  withWarnings,
} from '@holdfast/agent';
import type { CheckAnswer, CheckNotice } from '@holdfast/base';
import { runCheck, type ServiceCheck } from './checks.ts';
import { followPostponement } from './postponement.ts';

export type WatchedService = ServiceProcess & {
  readonly healthChecks: readonly ServiceCheck[];
  readonly readinessChecks: readonly ServiceCheck[];
};

type OperationContext = TimedAgentContext & {
  readonly resource: string;
  readonly meta: Readonly<Record<string, string>>;
};

/** Used if the caller gives no timeout. */
const DEFAULT_TIMEOUT_MS = 20_000;
/** The time that a start keeps in reserve to report why the service is not ready. */
const START_MARGIN_MS_MAX = 2000;
const READY_POLL_MS = 200;
/** A check that began too early may hang, so it is repeated. The limit grows, because the check may just be slow. */
const FIRST_ATTEMPT_MS = 4000;
const ATTEMPT_GROWTH = 4;

export async function monitorService(
  context: OperationContext,
  service: WatchedService,
): Promise<Outcome> {
  const processes = await monitorServiceProcess(context, service);
  if (processes.code !== OCF.ok) return processes;
  const limitMs = Math.min(operationBudgetMs(context), timeoutMsOf(context));
  const answer = await runChecks(context, service, service.healthChecks, limitMs);
  const warnings = (answer.notices ?? []).map((notice) => ({ ...notice, harmless: true }));
  const isPostponed = await followPostponement(context, answer);
  if (answer.result === 'passed') return withWarnings(success, warnings);
  if (answer.result === 'failed' && !isPostponed)
    return failed(`the process runs, but ${answer.reason}`);
  const code = answer.result === 'failed' ? 'check-postponed' : 'check-unknown';
  return withWarnings(success, [...warnings, { code, message: answer.reason }]);
}

/** Succeeds once all checks pass, so that neither the first monitor nor a dependent resource comes too early. */
export async function startService(
  context: OperationContext,
  service: WatchedService,
): Promise<Outcome> {
  const timeoutMs = timeoutMsOf(context);
  const waitMs = timeoutMs - Math.min(START_MARGIN_MS_MAX, timeoutMs / 10);
  const until = context.monotonicNow() + waitMs;
  const started = await startServiceProcess(context, service);
  if (started.code !== OCF.ok || service.readinessChecks.length + service.healthChecks.length === 0)
    return started;
  for (let attemptMs = FIRST_ATTEMPT_MS; ;) {
    const from = context.monotonicNow();
    const limitMs = Math.min(attemptMs, Math.max(READY_POLL_MS, until - from));
    const error = await startObstacle(context, service, limitMs);
    // Another server may have answered on the same port.
    const processes = await monitorServiceProcess(context, service);
    if (processes.code !== OCF.ok) return failed(processes.reason || 'the service has exited');
    if (error === undefined) return success;
    const now = context.monotonicNow();
    if (now >= until || context.signal.aborted)
      return failed(
        `not ready after ${Math.round(waitMs / 1000)} s: ${error}; increase the start timeout if the service needs longer`,
      );
    if (now - from > attemptMs / 2) attemptMs *= ATTEMPT_GROWTH;
    await context.sleep(READY_POLL_MS);
  }
}

/**
 * Returns the reason to keep waiting. A failed start would ban the node, so a health check that would not fail the
 * monitor does not fail the start either. A readiness check needs at least a response.
 */
async function startObstacle(
  context: OperationContext,
  service: WatchedService,
  limitMs: number,
): Promise<string | undefined> {
  const until = context.monotonicNow() + limitMs;
  const ready = await runChecks(context, service, service.readinessChecks, limitMs);
  if (ready.result === 'failed' || (ready.result === 'unknown' && ready.hasResponded !== true))
    return ready.reason;
  const leftMs = until - context.monotonicNow();
  const health = await runChecks(context, service, service.healthChecks, leftMs);
  return health.result === 'failed' && health.postponeMs === undefined ? health.reason : undefined;
}

function timeoutMsOf({ meta }: OperationContext): number {
  const timeoutMs = Number(meta['timeout']);
  return timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS;
}

/** Runs the checks in order, and describes the one that fails or else the first without a result. They share the time limit. */
async function runChecks(
  context: OperationContext,
  service: ServiceProcess,
  checks: readonly ServiceCheck[],
  limitMs: number,
): Promise<CheckAnswer> {
  const notices: CheckNotice[] = [];
  const until = context.monotonicNow() + limitMs;
  let leftMs = limitMs;
  let unknown: CheckAnswer | undefined;
  for (const check of checks) {
    const answer = await runCheck(context, service, check, Math.max(1, Math.round(leftMs)));
    if (answer.result === 'failed')
      return { ...answer, reason: `${check.parameter} failed: ${answer.reason}` };
    if (answer.result === 'unknown')
      unknown ??= { ...answer, reason: `${check.parameter} has no result: ${answer.reason}` };
    notices.push(...(answer.notices ?? []));
    leftMs = until - context.monotonicNow();
    // A lookup that hangs leaves the other checks no time, which is not their failure.
    if (unknown !== undefined && leftMs < limitMs / 2) break;
  }
  return { ...(unknown ?? { result: 'passed' }), notices };
}
