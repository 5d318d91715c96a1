/** Warns of a move or restart that cannot succeed now, and of a command that may set off such a move later. */
import { epochMs } from '@holdfast/base';
import { type Cib, readCibElement, type XmlElement } from '@holdfast/cib';
import { findingText } from '@holdfast/findings';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  readClusterStatus,
  resourceHolds,
  withNeededResources,
} from '@holdfast/status';
import { type ConfigureDraft, type CrmShell, printShellWarning } from '../../core/shell.ts';
import { cibsAround } from '../../core/draft/simulate.ts';
import { acceptsWarning, mayLeaveData } from '../node/departure.ts';
import { awaitLogicalSlots } from '../node/slot-loss.ts';

/** Returns false if the move or ban of `id` would leave data behind, or has another cost that the user declines. */
export async function acceptsMove(
  shell: CrmShell,
  draft: ConfigureDraft,
  id: string,
): Promise<boolean> {
  if (shell.cibFile !== undefined) return true;
  const { simulateSettling, unfulfilledMoves } = await import('@holdfast/scheduler');
  const { localDataObstacles, runningServices } = await import('@holdfast/readiness');
  const { now, then } = await cibsAround(shell, draft);
  const settled = (cib: Cib): Cluster => simulateSettling(cib, epochMs(shell.io.now()));
  const after = settled(then);
  const kept = runningServices(after);
  const isDemoted = (resource: string, node: string): boolean =>
    kept.get(`promote ${resource}`)?.nodes.every((each) => each !== node) === true;
  if (!(await awaitLogicalSlots(shell, isDemoted))) return false;
  const running = runningServices(settled(now));
  const leftBehind = [...kept]
    .filter(([key, { nodes }]) => running.get(key)?.nodes.some((node) => !nodes.includes(node)))
    .flatMap(([, { resource }]) => localDataObstacles(after, resource));
  for (const each of leftBehind) printShellWarning(shell, findingText(each));
  if (leftBehind.length > 0 && !mayLeaveData(shell)) return false;
  const lost = new Set(
    [...running].flatMap(([key, { resource }]) => (kept.has(key) ? [] : resource.xmlId)),
  );
  const warnings = [
    ...unfulfilledMoves(after)
      .filter(({ resource }) => resource === id)
      .map(({ node }) => `${id} cannot move to ${node} now`),
    ...(lost.size > 0
      ? [`this will stop ${[...lost].join(', ')}, which no other node can take over`]
      : []),
  ];
  for (const text of warnings) printShellWarning(shell, `${text}; see crm explain ${id}`);
  return warnings.length === 0 || acceptsWarning(shell);
}

/** Returns false if the restart of `id` would stop an address that could not start again, and the user declines it. */
export async function acceptsRestart(
  shell: CrmShell,
  root: XmlElement,
  id: string,
): Promise<boolean> {
  const cluster = readClusterStatus(readCibElement(root).cib, epochMs(shell.io.now()));
  const isRestarted = ({ xmlId, parent }: ClusterResource): boolean =>
    xmlId === id || (parent !== undefined && isRestarted(parent));
  const affected = resourceHolds(cluster).filter(
    ({ reason, resource }) =>
      reason === 'address-conflict' && withNeededResources(cluster, [resource]).some(isRestarted),
  );
  for (const { resource } of affected)
    printShellWarning(
      shell,
      `this will stop ${resource.xmlId}, which cannot start again while another host uses its address`,
    );
  return affected.length === 0 || acceptsWarning(shell);
}

/** Returns false if a move is waiting for a node that the command makes available, and the user declines. */
export async function acceptsResumedMoves(
  shell: CrmShell,
  root: XmlElement,
  isReleased: (node: ClusterNode, cluster: Cluster) => boolean,
): Promise<boolean> {
  const { cib } = readCibElement(root);
  const hasMoves = cib.configuration.constraints.some(({ id }) => id.startsWith('cli-prefer-'));
  if (shell.cibFile !== undefined || !hasMoves) return true;
  const { unfulfilledMoves } = await import('@holdfast/scheduler');
  const cluster = readClusterStatus(cib, epochMs(shell.io.now()));
  const moves = unfulfilledMoves(cluster).filter(({ node }) =>
    cluster.nodes.some((each) => each.name === node && isReleased(each, cluster)),
  );
  for (const { resource, node } of moves)
    printShellWarning(
      shell,
      `this may resume the move of ${resource} to ${node} and interrupt the service; crm resource clear ${resource} cancels the move`,
    );
  return moves.length === 0 || acceptsWarning(shell);
}
