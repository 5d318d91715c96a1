/** A standby normally reads copied files when it starts. The standby of a hot standby is running already. */
import { shellLine, systemdUnitName } from '@holdfast/base';
import { type Cluster, hotStandbys, primitivesOf } from '@holdfast/status';

export function hotStandbyReloadAdvice(cluster: Cluster, id: string): string | undefined {
  const agent = hotStandbys(cluster)
    .flatMap(({ clone }) => primitivesOf(clone))
    .find(({ xmlId }) => xmlId === id)?.agent;
  if (agent === undefined) return undefined;
  const how =
    agent.class === 'systemd'
      ? `${shellLine('systemctl', 'reload', systemdUnitName(agent.type))} on each node`
      : `crm resource restart ${id}, which stops it on both nodes`;
  return `${id} is running there with the old files; to apply the new ones, run ${how}`;
}
