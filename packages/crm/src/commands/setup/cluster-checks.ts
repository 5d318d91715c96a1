/** Checks that the cluster could move a service from either node to the other. */
import { fenceKindOfAgent } from '@holdfast/bootstrap';
import { clusterOption } from '@holdfast/cib';
import type { CrmStatus } from '@holdfast/crm-status';
import { readFencingConfig } from '@holdfast/fencing';
import type { ClusterNode } from '@holdfast/status';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';
import { findHealthProblems } from '../cluster/health/findings.ts';
import { readCrmStatus } from '../status/command.ts';

export type ClusterFindings = {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
};

/** With `testsFencing`, the fence devices are queried first, and the cluster records the result. No node is fenced. */
export async function checkCluster(
  shell: CrmShell,
  { testsFencing }: { readonly testsFencing: boolean },
): Promise<ClusterFindings> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return { errors: [status.fault.message], warnings: [] };
  if (!testsFencing) return findFailoverObstacles(status.value);
  const { user } = shell.options;
  // The result of each drill is read from the fencing status.
  for (const { name: node } of status.value.found.nodes.filter(({ isOnline }) => isOnline))
    await callDaemonFromShell(shell, 'fence.drill', { node, really: false, user });
  return checkCluster(shell, { testsFencing: false });
}

export function findFailoverObstacles(status: CrmStatus): ClusterFindings {
  const { found, cluster, fencing, now } = status;
  const { configuration } = found.cib;
  const required = [
    ['stonith-enabled', true, 'a failover without fencing can corrupt data'],
    ['maintenance-mode', false, 'the cluster would not start the resources'],
    ['stop-all-resources', false, 'the cluster would not start the resources'],
    ['symmetric-cluster', true, 'the resources would not be allowed on any node'],
  ] as const;
  const properties = required
    .filter(([name, value]) => clusterOption(configuration, name) !== value)
    .map(
      ([name, value, reason]) =>
        `${name} is ${!value}, so ${reason}; run crm configure property ${name}=${value}`,
    );
  const fencingErrors = findHealthProblems({
    ...{ nodes: [], clockOffsetsMs: {} },
    ...{ fencing, configuration, nowMs: now.getTime() },
  })
    .filter(({ severity }) => severity === 'error')
    .map(({ node, text }) => (node === undefined ? text : `${node}: ${text}`));
  const isManual = readFencingConfig(configuration).devices.every(
    ({ agent }) => fenceKindOfAgent(agent) === fenceKindOfAgent('fence-manual'),
  );
  return {
    errors: [
      ...(cluster.quorum.quorate ? [] : ['the cluster has no quorum; see crm explain quorum']),
      ...found.nodes.filter(({ kind }) => kind === 'member').flatMap(nodeObstacles),
      ...fencingErrors,
      ...properties,
    ],
    warnings:
      isManual && clusterOption(configuration, 'stonith-watchdog-timeout') === 0
        ? ['fencing is manual, so a failover waits until you confirm that the failed node is off']
        : [],
  };
}

function nodeObstacles(node: ClusterNode): readonly string[] {
  const { name } = node;
  if (!node.isOnline || node.isUnclean || node.isLeaving)
    return [`${name} is not online; run crm cluster start on it`];
  if (node.isStandby) return [`${name} is in standby; run crm node online ${name}`];
  return node.isMaintenance ? [`${name} is in maintenance; run crm node ready ${name}`] : [];
}
