/** Formats the status as one line for monitoring systems such as Nagios. */
import { plural } from '@holdfast/base';
import { type Cluster, countInstances } from '@holdfast/status';

export function crmMonSimpleStatus(cluster: Cluster): string {
  const { dc, nodes } = cluster;
  if (dc === undefined) return 'CLUSTER WARN: No DC';
  const offline = nodes.filter(({ isOnline }) => !isOnline);
  if (offline.length > 0)
    return `CLUSTER WARN:${offline.map(({ name }) => ` offline node: ${name}`).join('')}`;
  const standby = nodes.filter(({ isStandby }) => isStandby).length;
  const maintained = nodes.filter(({ isStandby, isMaintenance }) => !isStandby && isMaintenance);
  const counts = [
    `${plural(nodes.length - standby - maintained.length, 'node')} online`,
    ...(standby === 0 ? [] : [plural(standby, 'standby node')]),
    ...(maintained.length === 0 ? [] : [plural(maintained.length, 'maintenance node')]),
    `${plural(countInstances(cluster).all, 'resource instance')} configured`,
  ];
  return `CLUSTER OK: ${counts.join(', ')}`;
}
