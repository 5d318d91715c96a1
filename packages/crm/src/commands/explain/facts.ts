/** Collects the data from which explanations of a live cluster are built. */
import { type CrmStatus, neededProblemDetails } from '@holdfast/crm-status';
import { type ClusterFacts, clusterFacts } from '@holdfast/crm-status/explain';
import { readHostInterfaces } from '../../host/interfaces.ts';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

/** Anything that ACLs forbid is omitted. */
export async function readClusterFacts(shell: CrmShell, status: CrmStatus): Promise<ClusterFacts> {
  const needs = neededProblemDetails(status);
  const [interfaces, device, stopping] = await Promise.all([
    needs.interfaces && shell.options.isEmbedded !== true ? readHostInterfaces() : undefined,
    needs.arbitrator ? callDaemonFromShell(shell, 'quorum.device', {}) : undefined,
    needs.stopping ? callDaemonFromShell(shell, 'cluster.stopping', {}) : undefined,
  ]);
  return clusterFacts(status, {
    interfaces,
    arbitrator: device?.ok === true ? device.value.device : null,
    stopping: stopping?.ok === true ? stopping.value : undefined,
  });
}
