/** Interprets the members' reports of missing agents and secret parameters. */
import { formatAgentName } from '@holdfast/base';
import type { ClusterResource } from '@holdfast/status';
import type { MissingFile, Obstacle } from './model.ts';

/** Returns an obstacle for each file of the resource that the node lacks. The scheduler knows only of failed probes. */
export function missingFileObstacles(
  missingFiles: readonly MissingFile[],
  { xmlId, agent }: ClusterResource,
  node: string,
): readonly Obstacle[] {
  const name = agent && formatAgentName(agent);
  const obstacle = (code: string, problem: string, fix: string): Obstacle => ({
    code,
    subject: `${xmlId} on ${node}`,
    text: `${xmlId} cannot run on ${node}: ${problem}`,
    fix,
  });
  return missingFiles
    .filter((each) => each.node === node)
    .filter((each) => (each.kind === 'agent' ? each.agent === name : each.resource === xmlId))
    .map((each) =>
      each.kind === 'agent'
        ? obstacle(
            'agent-missing',
            `${each.agent} is not installed`,
            `install ${each.agent} on ${node}`,
          )
        : obstacle(
            'secret-missing',
            `its secret parameter ${each.parameter} is missing or damaged`,
            `crm resource secret ${xmlId} sync ${each.parameter} (on a node that has it)`,
          ),
    );
}
