/** Finds the databases that would start without their data on another node. */
import { knownDatabases, listOf, LOCAL_DATA, shellLine } from '@holdfast/base';
import {
  type Cluster,
  type ClusterResource,
  instanceParameters,
  metaList,
  needsStorage,
  topAncestorOf,
} from '@holdfast/status';
import type { Obstacle } from './model.ts';

/** Returns the obstacle to a move of the resource, if it has one. The instances of a clone replicate by themselves. */
export function localDataObstacles(
  cluster: Cluster,
  resource: ClusterResource,
): readonly Obstacle[] {
  const { xmlId: subject, agent } = resource;
  const accepted = metaList(resource, 'harmless-warnings');
  const command = instanceParameters(cluster, resource, undefined).get('command') ?? '';
  const names = knownDatabases(agent?.type ?? '', command);
  if (names.length === 0 || accepted.includes(LOCAL_DATA)) return [];
  if (topAncestorOf(resource).variant === 'clone' || needsStorage(cluster, resource)) return [];
  const value = [...accepted, LOCAL_DATA].join(',');
  const accept = shellLine('crm', 'resource', 'meta', subject, 'set', 'harmless-warnings', value);
  return [
    {
      code: LOCAL_DATA,
      subject,
      text: `${subject} runs ${listOf(names)} without a replicated disk, so another node would start it without its data`,
      fix: `set it up again with --disk or, if each node may have its own data, run ${accept}`,
    },
  ];
}
