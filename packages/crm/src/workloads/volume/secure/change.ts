/**
 * Plans, applies and verifies a change of a volume's resource files, for `crm volume secure` and `crm setup update`.
 * The plan follows from the state of both nodes, so a repeated run needs no record.
 */
import { isDeepStrictEqual } from 'node:util';
import { fail, ok, type Result } from '@holdfast/base';
import { isDrbdConnected } from '@holdfast/drbd';
import type { CrmShell } from '../../../core/shell.ts';
import { type NodePair, onBothNodes } from '../../../change/nodes.ts';
import { followProgress } from '../../../change/progress.ts';
import { volumeProgress } from '../synchronize.ts';
import { STALL_MS } from '../maintenance/resync.ts';
import { applyLinkChanges } from './apply.ts';
import { inspectLink } from './inspect.ts';
import type { LinkChange, LinkPlanner } from './plan.ts';

export type LinkTask = {
  readonly nodes: NodePair;
  readonly resource: string;
  readonly planner: LinkPlanner;
};

export type LinkPlan = { readonly changes: readonly LinkChange[]; readonly isConnected: boolean };

export async function inspectAndPlanLink({
  nodes,
  resource,
  planner,
}: LinkTask): Promise<Result<LinkPlan, string>> {
  const facts = await onBothNodes(nodes, (node) => inspectLink(node, resource));
  if (!facts.ok) return facts;
  const changes = planner(facts.value);
  const isConnected = facts.value.every(
    ({ status }) => status !== undefined && isDrbdConnected(status),
  );
  return changes.ok ? ok({ changes: changes.value, isConnected }) : changes;
}

/** Returns the errors. `mayBeStale` is set if time has passed since the plan was made, for example at a prompt. */
export async function carryOutLinkPlan(
  shell: CrmShell,
  task: LinkTask,
  plan: LinkPlan,
  mayBeStale: boolean,
): Promise<readonly string[]> {
  const { nodes, resource } = task;
  const current = mayBeStale ? await inspectAndPlanLink(task) : ok(plan);
  if (!current.ok || !isDeepStrictEqual(effectsOf(current.value), effectsOf(plan)))
    return [`${resource} has changed since the plan was made; run the command again`];
  shell.io.out('Changing both nodes; this step cannot be interrupted …\n');
  const errors = await applyLinkChanges(nodes, resource, current.value.changes);
  if (errors.length > 0)
    return [
      ...new Set(errors),
      'correct the problem and run the command again, which also verifies that both nodes have the same settings',
    ];
  const verified = await verify(shell, task, plan);
  if (!verified.ok) return [verified.fault];
  shell.io.out(
    `Both nodes have the new settings of ${resource}. Older backups lack them, so run crm cluster backup.\n`,
  );
  return [];
}

/** The rest of a file may have changed since the user saw the plan, for example for another resource in it. */
function effectsOf({ changes, isConnected }: LinkPlan): unknown {
  const effects = changes.map(({ node, file, settings, activation }) => [
    node,
    file.path,
    settings,
    activation,
  ]);
  return [effects, isConnected];
}

async function verify(
  shell: CrmShell,
  task: LinkTask,
  before: LinkPlan,
): Promise<Result<unknown, string>> {
  const { nodes, resource } = task;
  const after = await inspectAndPlanLink(task);
  if (!after.ok) return after;
  const hasReconnected = before.changes.some(
    ({ activation }) => activation === 'lead' || activation === 'reconnect',
  );
  if ((hasReconnected || before.isConnected) && !after.value.isConnected)
    return fail(
      `both nodes have the new settings, but ${resource} is not connected; see crm volume status ${resource} and the kernel log`,
    );
  if (after.value.changes.length > 0)
    return fail(
      `the new settings of ${resource} are not active on both nodes; run the command again`,
    );
  return hasReconnected
    ? followProgress(shell, STALL_MS, () => volumeProgress(nodes, resource))
    : after;
}
