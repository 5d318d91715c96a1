/** Implements `crm volume secure`. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { hideDrbdSecrets } from '@holdfast/drbd';
import { fetchCib } from '../../../core/cib/change.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { confirmPlan } from '../../setup/confirm.ts';
import type { NodePair } from '../../setup/nodes.ts';
import type { RecipeStep } from '../../setup/plan.ts';
import { printPlan, reportDryRun, reportObstacles } from '../../setup/run-recipe.ts';
import { generateLinkSecret } from '../../setup/service/link-secret.ts';
import { findNetworkAddresses } from '../../setup/service/replication-network.ts';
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
  const { resource, yes } = input;
  const addresses = await findAddresses(shell, nodes, input.replicationNetwork);
  if (!addresses.ok) return reportShellError(shell, addresses.fault);
  const request = { resource, addresses: addresses.value, newSecret: generateLinkSecret() };
  const task: LinkTask = { nodes, resource, planner: (pair) => planLink(pair, request) };
  const plan = await inspectAndPlanLink(task);
  if (!plan.ok) return reportShellError(shell, plan.fault);
  const { changes } = plan.value;
  const warnings = [...new Set(changes.flatMap(({ activation }) => WARNINGS[activation] ?? []))];
  if (changes.some(({ exposedFiles }) => exposedFiles.length > 0))
    warnings.push(
      'an existing secret has been readable by all users; to replace it, edit it on the primary and run this command again',
    );
  printPlan(
    shell,
    { steps: changes.map((each) => describeChange(each, resource)), losses: [], warnings },
    [],
  );
  if (input.dryRun) return reportDryRun(shell);
  if (changes.length === 0) return SHELL_EXIT_OK;
  const confirmed = await confirmPlan(shell, [], { yes, overwrite: [] });
  if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
  const errors = await carryOutLinkPlan(shell, task, plan.value, !yes);
  return errors.length > 0 ? reportObstacles(shell, errors) : SHELL_EXIT_OK;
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
