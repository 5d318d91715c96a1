/** Runs the health and readiness checks: a command, a TCP connection or an HTTP request. */
import type { ServiceProcess, TimedAgentContext } from '@holdfast/agent';
import { type CheckAnswer, type CheckTarget, clientFailureOf } from '@holdfast/base';
import { queryService } from '@holdfast/base/network-check';

export type ServiceCheck = CheckTarget & { readonly parameter: string };

/** A service that refuses a request is healthy, but it is not ready. */
export async function runCheck(
  context: TimedAgentContext,
  { env, directory }: ServiceProcess,
  check: ServiceCheck,
  timeoutMs: number,
): Promise<CheckAnswer> {
  const options = { signal: context.signal };
  if (check.kind !== 'command') {
    const answer = await queryService(check, timeoutMs, options);
    const isRefusal = answer.result === 'passed' && check.parameter.startsWith('ready_');
    const reason = isRefusal ? clientFailureOf(answer) : undefined;
    return reason === undefined ? answer : { result: 'failed', reason };
  }
  const result = await context.run(check.command, {
    // Give the command its own tag so that it is never mistaken for one of the service's processes.
    env: { ...env, HOLDFAST_SERVICE: 'monitor_command' },
    ...(directory === undefined ? {} : { directory }),
    timeoutMs,
  });
  if (result.code === 0) return { result: 'passed' };
  const how = result.failure ?? `exit code ${result.code ?? '?'}`;
  const line = (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1) ?? '';
  return { result: 'failed', reason: line === '' ? how : `${how}: ${line}` };
}
