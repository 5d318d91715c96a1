/** Runs the health and readiness checks: a command, a TCP connection or an HTTP request. */
import type { ServiceProcess, TimedAgentContext } from '@holdfast/agent';
import {
  type CheckAnswer,
  type CheckTarget,
  clientFailureOf,
  type NetworkCheckTarget,
} from '@holdfast/base';
import { queryService } from '@holdfast/base/network-check';

export type ServiceCheck = CheckTarget & { readonly parameter: string };

export async function runCheck(
  context: TimedAgentContext,
  { env, directory }: ServiceProcess,
  check: ServiceCheck,
  timeoutMs: number,
): Promise<CheckAnswer> {
  if (check.kind !== 'command') return runQuery(context, check, timeoutMs);
  const result = await context.run(check.command, {
    // Give the command its own tag so that it is never mistaken for one of the service's processes.
    env: { ...env, HOLDFAST_SERVICE: 'monitor_command' },
    ...(directory === undefined ? {} : { directory }),
    timeoutMs,
  });
  if (result.code === 0) return { result: 'passed' };
  if (result.isUnstarted === true) return { result: 'unknown', reason: result.failure ?? '' };
  const how = result.failure ?? `exit code ${result.code ?? '?'}`;
  const line = (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1) ?? '';
  return { result: 'failed', reason: line === '' ? how : `${how}: ${line}` };
}

/** A service that refuses a request is healthy, but it is not ready. */
async function runQuery(
  { signal }: TimedAgentContext,
  check: ServiceCheck & NetworkCheckTarget,
  timeoutMs: number,
): Promise<CheckAnswer> {
  const answer = await queryService(check, timeoutMs, { signal });
  const mustServe = answer.result === 'passed' && check.parameter.startsWith('ready_');
  const reason = mustServe ? clientFailureOf(answer) : undefined;
  return reason === undefined ? answer : { result: 'failed', reason };
}
