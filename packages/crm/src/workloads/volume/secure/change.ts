/**
 * Plans, applies and verifies a change of a volume's resource files, for `crm volume secure` and `crm setup update`.
 * The plan follows from the state of both nodes, so the record needs only the command.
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
import type { Outcome } from '../../../change/plan.ts';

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

/** The nodes are inspected again, because an earlier step may have edited the same file. */
export async function carryOutLinkPlan(
  shell: CrmShell,
  task: LinkTask,
  plan: LinkPlan,
): Promise<Outcome> {
  const { nodes, resource } = task;
  const current = await inspectAndPlanLink(task);
  if (!current.ok || !hasSameEffects(current.value, plan)) {
    const error = `${resource} has changed since the plan was made; run the command again`;
    return fail({ errors: [error], isSettled: true });
  }
  shell.io.out('Changing both nodes; this step cannot be interrupted …\n');
  const errors = await applyLinkChanges(nodes, resource, current.value.changes);
  const after = await inspectAndPlanLink(task);
  if (errors.length > 0)
    return fail({
      errors: [...new Set(errors)],
      isSettled: after.ok && hasSameEffects(after.value, plan),
    });
  if (!after.ok) return after;
  const error = findIncompleteSwitch(resource, plan, after.value);
  if (error !== undefined) return fail(error);
  shell.io.out(
    `Both nodes have the new settings of ${resource}. Older backups lack them, so run crm cluster backup.\n`,
  );
  return ok(undefined);
}

/** Waits until the standby has caught up, if the plan has disconnected it. */
export async function followReconnection(
  shell: CrmShell,
  { nodes, resource }: LinkTask,
  plan: LinkPlan,
): Promise<Outcome<string>> {
  if (!reconnects(plan)) return ok('');
  const synchronized = await followProgress(shell, STALL_MS, () => volumeProgress(nodes, resource));
  return synchronized.ok ? ok('') : synchronized;
}

function reconnects({ changes }: LinkPlan): boolean {
  return changes.some(({ activation }) => activation === 'lead' || activation === 'reconnect');
}

function hasSameEffects(one: LinkPlan, other: LinkPlan): boolean {
  return isDeepStrictEqual(effectsOf(one), effectsOf(other));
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

function findIncompleteSwitch(
  resource: string,
  before: LinkPlan,
  after: LinkPlan,
): string | undefined {
  if ((reconnects(before) || before.isConnected) && !after.isConnected)
    return `both nodes have the new settings, but ${resource} is not connected; see crm volume status ${resource} and the kernel log`;
  return after.changes.length > 0
    ? `the new settings of ${resource} are not active on both nodes`
    : undefined;
}
