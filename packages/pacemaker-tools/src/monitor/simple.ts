/** Formats the status as one line for monitoring systems such as Nagios. */
import { type Cluster, countInstances } from '@holdfast/status';
import { crmMonPlural } from './text.ts';

export function crmMonSimpleStatus(cluster: Cluster): string {
  const { dc, nodes } = cluster;
  if (dc === undefined) return 'CLUSTER WARN: No DC';
  const offline = nodes.filter(({ isOnline }) => !isOnline);
  if (offline.length > 0)
    return `CLUSTER WARN:${offline.map(({ name }) => ` offline node: ${name}`).join('')}`;
  const standby = nodes.filter(({ isStandby }) => isStandby).length;
  const maintained = nodes.filter(({ isStandby, isMaintenance }) => !isStandby && isMaintenance);
  const counts = [
    `${crmMonPlural(nodes.length - standby - maintained.length, 'node')} online`,
    ...(standby === 0 ? [] : [crmMonPlural(standby, 'standby node')]),
    ...(maintained.length === 0 ? [] : [crmMonPlural(maintained.length, 'maintenance node')]),
    `${crmMonPlural(countInstances(cluster).all, 'resource instance')} configured`,
  ];
  return `CLUSTER OK: ${counts.join(', ')}`;
}
