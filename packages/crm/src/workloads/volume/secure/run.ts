/** Plans `crm volume secure`. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { hideDrbdSecrets } from '@holdfast/drbd';
import { fetchCib } from '../../../core/cib/change.ts';
import type { CrmShell } from '../../../core/shell.ts';
import type { NodePair } from '../../../change/nodes.ts';
import {
  type LiveChange,
  combineLiveChanges,
  nestedDetails,
} from '../../common/replication/live-change.ts';
import { generateLinkSecret } from '../../common/replication/link-secret.ts';
import { findNetworkAddresses } from '../../common/replication/network.ts';
import { CONNECT_SECONDS } from './apply.ts';
import {
  carryOutLinkPlan,
  inspectAndPlanLink,
  type LinkTask,
  followReconnection,
} from './change.ts';
import { type Activation, type LinkChange, type LinkRequest, planLink } from './plan.ts';
import {
  type ChangeContext,
  type PlanOutcome,
  optionWords,
  type PlanEntry,
} from '../../../change/plan.ts';
import { volumeChange } from '../maintenance/steps.ts';

export type SecureInput = {
  readonly resource: string;
  readonly replicationNetwork?: string | undefined;
};

const WARNINGS: Readonly<Partial<Record<Activation, string>>> = {
  lead: `no failover is possible until the standby has reconnected and caught up; without a connection after ${CONNECT_SECONDS} s, both nodes restore their previous settings`,
  reconnect: 'the copies are disconnected, and will be connected and resynchronized',
};

export async function planSecuring(
  context: ChangeContext,
  { resource, replicationNetwork }: SecureInput,
): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const addresses = await findAddresses(shell, nodes, replicationNetwork);
  if (!addresses.ok) return addresses;
  const link = await planSecuredLink(shell, nodes, resource, addresses.value);
  if (!link.ok) return link;
  const options = optionWords({ '--replication-network': replicationNetwork });
  const plan = combineLiveChanges(context, volumeChange('secure', resource, options), [link.value]);
  // The command also reconnects copies whose secrets differ.
  return ok({ ...plan, isRepair: true });
}

/** `addresses` is empty if the network stays. */
export async function planSecuredLink(
  shell: CrmShell,
  nodes: NodePair,
  resource: string,
  addresses: LinkRequest['addresses'],
): Promise<Result<LiveChange, string>> {
  const request = { resource, addresses, newSecret: generateLinkSecret() };
  const task: LinkTask = { nodes, resource, planner: (pair) => planLink(pair, request) };
  const plan = await inspectAndPlanLink(task);
  if (!plan.ok) return plan;
  const { changes } = plan.value;
  const warnings = changes.flatMap(({ activation }) => WARNINGS[activation] ?? []);
  if (changes.some(({ file, exposedFiles }) => exposedFiles.some((path) => path !== file.path)))
    warnings.push(
      'a secret in another file has been readable by all users; to replace it, edit it on the primary and run this command again',
    );
  const step = {
    title: `change the replication link of ${resource} on both nodes`,
    details: nestedDetails(changes.map((each) => describeChange(each, resource))),
    run: () => carryOutLinkPlan(shell, task, plan.value),
  };
  return ok({
    steps: changes.length === 0 ? [] : [step],
    warnings,
    wait: () => followReconnection(shell, task, plan.value),
  });
}

async function findAddresses(
  shell: CrmShell,
  nodes: NodePair,
  network: string | undefined,
): Promise<Result<LinkRequest['addresses'], string>> {
  if (network === undefined) return ok(new Map<string, string>());
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const found = await findNetworkAddresses(nodes, current.value.cib, network);
  if (!found.ok) return found;
  return ok(
    new Map([
      [nodes[0].name, found.value[0]],
      [nodes[1].name, found.value[1]],
    ]),
  );
}

function describeChange(
  { node, file, settings, activation, exposedFiles }: LinkChange,
  resource: string,
): PlanEntry {
  const verbs = activation === 'options' ? ['adjust'] : ['disconnect', 'adjust'];
  return {
    title: `${node}: ${settings.length > 0 ? 'edit' : 'reload'} ${file.path}, and restrict it to root`,
    details: [
      ...settings.map(hideDrbdSecrets),
      ...(activation === 'none' ? [] : verbs).map((verb) => shellLine('drbdadm', verb, resource)),
      ...exposedFiles.map((path) => `${shellLine('chmod', 'o=', path)}  # contains a secret`),
    ],
  };
}
