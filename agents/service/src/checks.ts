/** Runs the health and readiness checks: a command, a TCP connection or an HTTP request. */
import type { ServiceProcess, TimedAgentContext } from '@holdfast/agent';
import type { CheckTarget } from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';

export type ServiceCheck = CheckTarget & { readonly parameter: string };

/** Returns the reason why the check failed, or undefined if it passed. */
export async function runCheck(
  context: TimedAgentContext,
  { env, directory }: ServiceProcess,
  check: ServiceCheck,
  timeoutMs: number,
): Promise<string | undefined> {
  if (check.kind !== 'command')
    return runNetworkCheck(check, timeoutMs, { signal: context.signal });
  const result = await context.run(check.command, {
    // Give the command its own tag so that it is never mistaken for one of the service's processes.
    env: { ...env, HOLDFAST_SERVICE: 'monitor_command' },
    ...(directory === undefined ? {} : { directory }),
    timeoutMs,
  });
  if (result.code === 0) return undefined;
  const how = result.failure ?? `exit code ${result.code ?? '?'}`;
  const line = (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1) ?? '';
  return line === '' ? how : `${how}: ${line}`;
}
