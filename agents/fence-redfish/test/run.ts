/** Runs the agent in this process, with real sockets and a real clock. */
import { type FenceOutcome, hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { agent } from '#src/agent.js';

export function runRedfishAgent(
  given: Readonly<Record<string, string>>,
  signal?: AbortSignal,
): Promise<FenceOutcome> {
  const context = hostAgentContext(processHost, {
    env: {},
    stateFolder: '/nonexistent',
    log: () => undefined,
    ...(signal === undefined ? {} : { signal }),
  });
  return agent.perform({ username: 'admin', password: 'secret', ...given }, context);
}
