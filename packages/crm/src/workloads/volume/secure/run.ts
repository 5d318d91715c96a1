/** Implements `crm volume secure`. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { hideDrbdSecrets } from '@holdfast/drbd';
import { fetchCib } from '../../../core/cib/change.ts';
import { type CrmShell, reportShellError, type ShellExitCode } from '../../../core/shell.ts';
import type { NodePair } from '../../../change/nodes.ts';
import type { RecipeStep } from '../../common/plan.ts';
import { applyLiveChanges, type LiveChange } from '../../common/replication/live-change.ts';
import { generateLinkSecret } from '../../common/replication/link-secret.ts';
import { findNetworkAddresses } from '../../common/replication/network.ts';
import { CONNECT_SECONDS } from './apply.ts';
import { carryOutLinkPlan, inspectAndPlanLink, type LinkTask } from './change.ts';
import { type Activation, type LinkChange, type LinkRequest, planLink } from './plan.ts';

export type SecureInput = {
  readonly resource: string;
  readonly replicationNetwork?: string | undefined;
  readonly yes: boolean;
  readonly dryRun: boolean;
};

const WARNINGS: Readonly<Partial<Record<Activation, string>>> = {
  lead: `no failover is possible until the standby has reconnected and caught up; without a connection after ${CONNECT_SECONDS} s, both nodes restore their previous settings`,
  reconnect: 'the copies are disconnected, and will be connected and resynchronized',
};

export async function secureVolume(
  shell: CrmShell,
  nodes: NodePair,
  input: SecureInput,
): Promise<ShellExitCode> {
  const addresses = await findAddresses(shell, nodes, input.replicationNetwork);
  if (!addresses.ok) return reportShellError(shell, addresses.fault);
  const change = await planSecuredLink(shell, nodes, input.resource, addresses.value);
  return change.ok
    ? applyLiveChanges(shell, [change.value], input)
    : reportShellError(shell, change.fault);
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
  if (changes.some(({ exposedFiles }) => exposedFiles.length > 0))
    warnings.push(
      'an existing secret has been readable by all users; to replace it, edit it on the primary and run this command again',
    );
  return ok({
    steps: changes.map((each) => describeChange(each, resource)),
    warnings,
    apply: (mayBeStale) => carryOutLinkPlan(shell, task, plan.value, mayBeStale),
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
): RecipeStep {
  const verbs = activation === 'options' ? ['adjust'] : ['disconnect', 'adjust'];
  return {
    kind: 'commands',
    node,
    undo: [],
    title: `${settings.length > 0 ? 'edit' : 'reload'} ${file.path}, and restrict it to root`,
    commands: [
      ...settings.map(hideDrbdSecrets),
      ...(activation === 'none' ? [] : verbs).map((verb) => shellLine('drbdadm', verb, resource)),
      ...exposedFiles.map((path) => `${shellLine('chmod', 'o=', path)}  # contains a secret`),
    ],
  };
}
