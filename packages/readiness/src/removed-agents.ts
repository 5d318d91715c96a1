/** Interprets the members' reports of agents that are not installed. */
import { formatAgentName } from '@holdfast/base';
import type { ClusterResource } from '@holdfast/status';
import type { MissingAgent, Obstacle } from './model.ts';

/** Returns an obstacle if the node lacks the resource's agent, which the scheduler knows only if a probe failed. */
export function removedAgentObstacles(
  missingAgents: readonly MissingAgent[],
  { xmlId, agent }: ClusterResource,
  node: string,
): readonly Obstacle[] {
  const name = agent && formatAgentName(agent);
  return missingAgents
    .filter((each) => each.node === node && each.agent === name)
    .map((each) => ({
      code: 'agent-missing',
      subject: `${xmlId} on ${node}`,
      text: `${xmlId} cannot run on ${node}: ${each.agent} is not installed`,
      fix: `install ${each.agent} on ${node}`,
    }));
}
