/** Checks that the cluster could move a service from either node to the other. */
import { fenceKindOfAgent } from '@holdfast/bootstrap';
import { clusterOption } from '@holdfast/cib';
import type { StatusWithFindings } from '@holdfast/crm-status';
import { readFencingConfig } from '@holdfast/fencing';
import { findingBlocks, findingText } from '@holdfast/findings';
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';
import { readStatusWithFindings } from '../core/status.ts';

export type ClusterFindings = {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
};

/**
 * The fence devices are queried first, and the cluster records the result. No node is fenced, so a dry run does this
 * too, and reaches the same verdict as the real run.
 */
export async function checkCluster(shell: CrmShell): Promise<ClusterFindings> {
  const status = await readStatusWithFindings(shell, { needsForecast: false });
  if (!status.ok) return { errors: [status.fault.message], warnings: [] };
  const { user } = shell.options;
  // The result of each drill is read from the fencing status.
  for (const { name: node } of status.value.found.nodes.filter(({ isOnline }) => isOnline))
    await callDaemonFromShell(shell, 'fence.drill', { node, really: false, user });
  const tested = await readStatusWithFindings(shell, { needsForecast: false });
  return tested.ok
    ? findFailoverObstacles(tested.value)
    : { errors: [tested.fault.message], warnings: [] };
}

function findFailoverObstacles({ found, findings }: StatusWithFindings): ClusterFindings {
  const { configuration } = found.cib;
  // The daemon of such a cluster refuses the resources that need fencing.
  const { isHotStandbyOnly } = found.options;
  const required = [
    ...(isHotStandbyOnly
      ? []
      : ([['stonith-enabled', true, 'a failover without fencing can corrupt data']] as const)),
    ['stop-all-resources', false, 'the cluster would not start the resources'],
    ['symmetric-cluster', true, 'the resources would not be allowed on any node'],
  ] as const;
  const properties = required
    .filter(([name, value]) => clusterOption(configuration, name) !== value)
    .map(
      ([name, value, reason]) =>
        `${name} is ${!value}, so ${reason}; run crm configure property ${name}=${value}`,
    );
  const isManual = readFencingConfig(configuration).devices.every(
    ({ agent }) => fenceKindOfAgent(agent) === fenceKindOfAgent('fence-manual'),
  );
  return {
    errors: [
      ...findings
        .filter((each) => findingBlocks(each, 'setup'))
        .map((each) => `${each.node === null ? '' : `${each.node}: `}${findingText(each)}`),
      ...properties,
    ],
    warnings:
      isManual &&
      !isHotStandbyOnly &&
      clusterOption(configuration, 'stonith-watchdog-timeout') === 0
        ? ['fencing is manual, so a failover waits until you confirm that the failed node is off']
        : [],
  };
}
