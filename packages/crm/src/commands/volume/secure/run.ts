/** Implements `crm volume secure`. The plan follows from the state of both nodes, so a repeated run needs no record. */
import { isDeepStrictEqual } from 'node:util';
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { hideDrbdSecrets, isDrbdConnected } from '@holdfast/drbd';
import { fetchCib } from '../../../core/cib/change.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { confirmPlan } from '../../setup/confirm.ts';
import { type NodePair, onBothNodes } from '../../setup/nodes.ts';
import type { RecipeStep } from '../../setup/plan.ts';
import { followProgress } from '../../setup/progress.ts';
import { printPlan, reportDryRun, reportObstacles } from '../../setup/run-recipe.ts';
import { generateLinkSecret } from '../../setup/service/link-secret.ts';
import { findNetworkAddresses } from '../../setup/service/replication-network.ts';
import { volumeProgress } from '../../setup/service/synchronize.ts';
import { applyLinkChanges, CONNECT_SECONDS } from './apply.ts';
import { inspectLink } from './inspect.ts';
import { type Activation, type LinkChange, type LinkRequest, planLink } from './plan.ts';

export type SecureInput = {
  readonly resource: string;
  readonly replicationNetwork?: string | undefined;
  readonly yes: boolean;
  readonly dryRun: boolean;
};

type Plan = { readonly changes: readonly LinkChange[]; readonly isConnected: boolean };

const SYNC_STALL_MS = 5 * 60_000;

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
  const plan = await inspectAndPlan(nodes, request);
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
  if (!yes && !isDeepStrictEqual(await inspectAndPlan(nodes, request), plan))
    return reportShellError(
      shell,
      `${resource} has changed since the plan was made; run the command again`,
    );
  shell.io.out('Changing both nodes; this step cannot be interrupted …\n');
  const errors = await applyLinkChanges(nodes, resource, changes);
  if (errors.length > 0)
    return reportObstacles(shell, [
      ...new Set(errors),
      'correct the problem and run the command again, which also verifies that both nodes have the same settings',
    ]);
  const verified = await verify(shell, nodes, request, plan.value);
  if (!verified.ok) return reportShellError(shell, verified.fault);
  shell.io.out(
    `Both nodes have the new settings of ${resource}. Older backups lack them, so run crm cluster backup.\n`,
  );
  return SHELL_EXIT_OK;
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

async function inspectAndPlan(
  nodes: NodePair,
  request: LinkRequest,
): Promise<Result<Plan, string>> {
  const facts = await onBothNodes(nodes, (node) => inspectLink(node, request.resource));
  if (!facts.ok) return facts;
  const changes = planLink(facts.value, request);
  const isConnected = facts.value.every(
    ({ status }) => status !== undefined && isDrbdConnected(status),
  );
  return changes.ok ? ok({ changes: changes.value, isConnected }) : changes;
}

async function verify(
  shell: CrmShell,
  nodes: NodePair,
  request: LinkRequest,
  before: Plan,
): Promise<Result<unknown, string>> {
  const { resource } = request;
  const after = await inspectAndPlan(nodes, request);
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
    ? followProgress(shell, SYNC_STALL_MS, () => volumeProgress(nodes, resource))
    : after;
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
