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

export type WatchedService = ServiceProcess & {
  readonly healthChecks: readonly ServiceCheck[];
  readonly readinessChecks: readonly ServiceCheck[];
};

type OperationContext = TimedAgentContext & { readonly meta: Readonly<Record<string, string>> };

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
  if (answer.result === 'failed') return failed(`the process runs, but ${answer.reason}`);
  return withWarnings(
    success,
    (answer.notices ?? []).map((notice) => ({ ...notice, harmless: true })),
  );
}

/** Succeeds once all checks pass, so that neither the first monitor nor a dependent resource comes too early. */
export async function startService(
  context: OperationContext,
  service: WatchedService,
): Promise<Outcome> {
  const timeoutMs = timeoutMsOf(context);
  const waitMs = timeoutMs - Math.min(START_MARGIN_MS_MAX, timeoutMs / 10);
  const until = context.monotonicNow() + waitMs;
  const checks = [...service.readinessChecks, ...service.healthChecks];
  const started = await startServiceProcess(context, service);
  if (started.code !== OCF.ok || checks.length === 0) return started;
  for (let attemptMs = FIRST_ATTEMPT_MS; ;) {
    const from = context.monotonicNow();
    const limitMs = Math.min(attemptMs, Math.max(READY_POLL_MS, until - from));
    const answer = await runChecks(context, service, checks, limitMs);
    // Another server may have answered on the same port.
    const processes = await monitorServiceProcess(context, service);
    if (processes.code !== OCF.ok) return failed(processes.reason || 'the service has exited');
    if (answer.result === 'passed') return success;
    const now = context.monotonicNow();
    if (now >= until || context.signal.aborted)
      return failed(
        `not ready after ${Math.round(waitMs / 1000)} s: ${answer.reason}; increase the start timeout if the service needs longer`,
      );
    if (now - from > attemptMs / 2) attemptMs *= ATTEMPT_GROWTH;
    await context.sleep(READY_POLL_MS);
  }
}

function timeoutMsOf({ meta }: OperationContext): number {
  const timeoutMs = Number(meta['timeout']);
  return timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS;
}

/** Runs the checks in order, and describes the first one that fails. They share the time limit. */
async function runChecks(
  context: OperationContext,
  service: ServiceProcess,
  checks: readonly ServiceCheck[],
  limitMs: number,
): Promise<CheckAnswer> {
  const notices: CheckNotice[] = [];
  const until = context.monotonicNow() + limitMs;
  let leftMs = limitMs;
  for (const check of checks) {
    const answer = await runCheck(context, service, check, Math.max(1, Math.round(leftMs)));
    if (answer.result !== 'passed')
      return { ...answer, reason: `${check.parameter} failed: ${answer.reason}` };
    notices.push(...(answer.notices ?? []));
    leftMs = until - context.monotonicNow();
  }
  return { result: 'passed', notices };
}
