/** Runs the agent in this process, with real sockets and a real clock. */
import { type FenceOutcome, hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { agent } from '#src/agent.js';

export const PASSWORD = 's&c=r t+ü"%';

type PlugAgent = (action: string, more?: object) => Promise<FenceOutcome>;

export function plugAgent(device: Readonly<Record<string, string>>, root?: string): PlugAgent {
  const context = hostAgentContext(processHost, {
    env: { HOLDFAST_ROOT: root },
    stateFolder: '/nonexistent',
    log: () => undefined,
  });
  const defaults = { password: PASSWORD, plug: '1', discharge_time: '0' };
  return (action: string, more = {}) =>
    agent.perform({ ...defaults, ...device, action, ...more }, context);
}
