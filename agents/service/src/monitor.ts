/** Checks the processes of the service, and runs its `monitor_command`. */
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

export type WatchedService = ServiceProcess & {
  /** Empty if no monitor command is configured. */
  readonly monitorCommand: readonly string[];
};

type OperationContext = TimedAgentContext & { readonly meta: Readonly<Record<string, string>> };

/** Used if the caller gives no timeout. */
const DEFAULT_BUDGET_MS = 16_000;
const READY_POLL_MS = 200;

export async function monitorService(
  context: OperationContext,
  service: WatchedService,
): Promise<Outcome> {
  const processes = await monitorServiceProcess(context, service);
  if (processes.code !== OCF.ok) return processes;
  return runMonitorCommand(context, service, operationBudgetMs(context));
}

/** Waits for `monitor_command` to succeed, so that the first monitor does not fail a service that starts slowly. */
export async function startService(
  context: OperationContext,
  service: WatchedService,
): Promise<Outcome> {
  const budgetMs = operationBudgetMs(context);
  const until =
    context.monotonicNow() + (Number.isFinite(budgetMs) ? budgetMs : DEFAULT_BUDGET_MS) / 2;
  const started = await startServiceProcess(context, service);
  if (started.code !== OCF.ok || service.monitorCommand.length === 0) return started;
  for (;;) {
    const ready = await runMonitorCommand(
      context,
      service,
      Math.max(READY_POLL_MS, until - context.monotonicNow()),
    );
    if (ready.code === OCF.ok) return ready;
    const processes = await monitorServiceProcess(context, service);
    if (processes.code !== OCF.ok) return failed(processes.reason || 'the service has exited');
    if (context.monotonicNow() >= until)
      return withWarnings(success, [{ code: 'not-ready', message: ready.reason }]);
    await context.sleep(READY_POLL_MS);
  }
}

async function runMonitorCommand(
  context: OperationContext,
  { monitorCommand, env, directory }: WatchedService,
  limitMs: number,
): Promise<Outcome> {
  if (monitorCommand.length === 0) return success;
  const result = await context.run(monitorCommand, {
    // Give the command its own tag so that it is never mistaken for one of the service's processes.
    env: { ...env, HOLDFAST_SERVICE: 'monitor_command' },
    ...(directory === undefined ? {} : { directory }),
    ...(Number.isFinite(limitMs) ? { timeoutMs: Math.round(limitMs) } : {}),
  });
  if (result.code === 0) return success;
  const how = result.failure ?? `exit code ${result.code ?? '?'}`;
  const line = (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1) ?? '';
  return failed(
    `the process runs, but monitor_command failed: ${how}${line === '' ? '' : `: ${line}`}`,
  );
}
