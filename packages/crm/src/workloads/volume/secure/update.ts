/** Plans the changes that `crm setup update` makes to a volume. */
import { fail, ok, type Result } from '@holdfast/base';
import { ownAttachment } from '@holdfast/base/attachments';
import { hideDrbdSecrets } from '@holdfast/drbd';
import { carryOutLinkPlan, inspectAndPlanLink, type LinkTask } from './change.ts';
import { onBothNodes } from '../../../change/nodes.ts';
import type { LiveChange, MoveTarget } from '../../common/replication/live-change.ts';
import type { ChangeStep, Outcome } from '../../../change/plan.ts';
import { generateLinkSecret } from '../../common/replication/link-secret.ts';
import {
  findCarrierDependency,
  inspectHostNetwork,
} from '../../common/replication/host-network.ts';
import { planMissingSettings } from './plan.ts';
import { planSecuredLink } from './run.ts';
import type { StepPlace } from '../../common/host-steps.ts';

export async function planVolumeUpdate(
  { shell, nodes }: StepPlace,
  resource: string,
): Promise<Result<readonly ChangeStep[], string>> {
  const secret = generateLinkSecret();
  const task: LinkTask = {
    nodes,
    resource,
    planner: (pair) => planMissingSettings(pair, resource, secret),
  };
  const plan = await inspectAndPlanLink(task);
  if (!plan.ok) return fail(`cannot update the volume ${resource}: ${plan.fault}`);
  const details = plan.value.changes.map(({ node, file, settings, activation }) => {
    const reload = activation === 'none' ? '' : `, and run drbdadm adjust ${resource}`;
    return `${node}: add "${settings.map(hideDrbdSecrets).join(' ')}" to ${file.path}${reload}`;
  });
  const title = `update the settings of the volume ${resource} on both nodes`;
  const run = (): Promise<Outcome> => carryOutLinkPlan(shell, task, plan.value);
  return ok(details.length === 0 ? [] : [{ title, details, run }]);
}

/** The fix of a finding must not trade the failover after a pulled cable for the one after a power loss. */
export async function planVolumeMove(
  { shell, nodes, addresses }: MoveTarget,
  resource: string,
): Promise<Result<LiveChange, readonly string[]>> {
  const byNode = new Map(nodes.map(({ name }, index) => [name, addresses[index] ?? '']));
  const move = await planSecuredLink(shell, nodes, resource, byNode);
  if (!move.ok) return fail([move.fault]);
  if (move.value.steps.length === 0 || shell.options.isForced) return move;
  const found = await onBothNodes(nodes, async (node) => {
    const host = await inspectHostNetwork(node);
    if (!host.ok) return host;
    const address = byNode.get(node.name) ?? '';
    const nic = ownAttachment(host.value.interfaces, address)?.nic ?? '';
    return ok(await findCarrierDependency(node, nic, address));
  });
  if (!found.ok) return fail([found.fault]);
  const dependencies = found.value.flatMap((each) => each ?? []);
  return dependencies.length === 0
    ? move
    : fail([
        ...dependencies,
        'on a direct cable, DRBD would be unable to take over from a node that is off; correct this first or, if the network has a switch, use crm --force',
      ]);
}
