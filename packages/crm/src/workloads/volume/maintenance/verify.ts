/** Implements `crm volume verify`: the comparison by a user or by the timer, and the repair. */
import { fail, type Result } from '@holdfast/base';
import { type DrbdResource, isDrbdVerifying } from '@holdfast/drbd';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import type { NodePair, RecipeNode } from '../../../change/nodes.ts';
import { reportDryRun } from '../../../change/report.ts';
import { formatVolumeBytes } from '../text.ts';
import { compareCopies, findComparisonObstacle } from './compare.ts';
import {
  type Copy,
  type CopyPair,
  findResources,
  isPrimary,
  onBothCopies,
  primaryFirst,
  readCopy,
  readPair,
} from './pair.ts';
import { type PlanInput, runMaintenance } from './procedure.ts';
import { pairDifferingBytes, planRemainingRepair, planRepair } from './repair.ts';
import { differingBytes } from './resync.ts';

type VerifyRequest = PlanInput & { readonly resource: string | undefined };

export function verifyVolumes(
  shell: CrmShell,
  nodes: NodePair,
  { resource, dryRun }: VerifyRequest,
): Promise<ShellExitCode> {
  return forEachResource(shell, nodes[0], resource, async ({ name }) => {
    const pair = await readPair(nodes, name);
    if (!pair.ok) return reportShellError(shell, pair.fault);
    const [, secondary] = primaryFirst(pair.value);
    return report(shell, await compareCopies(shell, secondary, dryRun), dryRun);
  });
}

/** The timer runs on both nodes, and each decides from DRBD's state whether the comparison is its task. */
export function verifyOnSchedule(
  shell: CrmShell,
  node: RecipeNode,
  { resource: name, dryRun }: VerifyRequest,
): Promise<ShellExitCode> {
  return forEachResource(shell, node, name, async (resource) => {
    const skip = (reason: string): ShellExitCode => {
      shell.io.out(`${resource.name}: skipped, because ${reason}\n`);
      return SHELL_EXIT_OK;
    };
    if (resource.hosts.length !== 2) return skip('it does not have two copies');
    const copy = await readCopy({ node, resource });
    if (!copy.ok) return reportShellError(shell, copy.fault);
    const reason = findReasonToSkip(copy.value);
    if (reason !== undefined) return skip(reason);
    return report(shell, await compareCopies(shell, copy.value, dryRun), dryRun);
  });
}

function findReasonToSkip(copy: Copy): string | undefined {
  const { status, resource } = copy;
  if (status === undefined) return 'it is down on this node';
  // Both nodes report a volume that cannot be compared, because the other one may be off.
  if (findComparisonObstacle(copy) !== undefined) return undefined;
  const peer = resource.hosts.find((host) => host !== resource.host) ?? '';
  const isPeerPrimary = status.peers.some(({ role }) => role === 'Primary');
  const isOwnTask = isPeerPrimary === isPrimary(copy) ? resource.host < peer : isPeerPrimary;
  return isOwnTask ? undefined : `the timer on ${peer} compares it`;
}

export async function repairVolume(
  shell: CrmShell,
  nodes: NodePair,
  request: PlanInput & { readonly resource: string; readonly repairFrom: string },
): Promise<ShellExitCode> {
  let pair = await readPair(nodes, request.resource, request.repairFrom);
  if (!pair.ok) return reportShellError(shell, pair.fault);
  const remaining = planRemainingRepair(pair.value);
  if (remaining !== undefined) return runMaintenance(shell, remaining, request);
  if (!hasKnownDifferences(pair.value)) {
    const compared = await compareCopies(shell, primaryFirst(pair.value)[1], request.dryRun);
    if (!compared.ok || differingBytes(compared.value) === 0)
      return report(shell, compared, request.dryRun);
    pair = await onBothCopies(pair.value, readCopy);
  }
  const plan = pair.ok ? await planRepair(shell, pair.value) : fail([pair.fault]);
  return runMaintenance(shell, plan, request);
}

function hasKnownDifferences(pair: CopyPair): boolean {
  const isRunning = pair.some(({ status }) => status !== undefined && isDrbdVerifying(status));
  return !isRunning && pairDifferingBytes(pair) > 0;
}

async function forEachResource(
  shell: CrmShell,
  node: RecipeNode,
  name: string | undefined,
  act: (resource: DrbdResource) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const resources = await findResources(node, name);
  if (!resources.ok) return reportShellError(shell, resources.fault);
  const codes: ShellExitCode[] = [];
  for (const resource of resources.value) codes.push(await act(resource));
  return codes.find((code) => code !== SHELL_EXIT_OK) ?? SHELL_EXIT_OK;
}

function report(shell: CrmShell, compared: Result<Copy, string>, dryRun: boolean): ShellExitCode {
  if (!compared.ok) return reportShellError(shell, compared.fault);
  if (dryRun) return reportDryRun(shell);
  const { name } = compared.value.resource;
  const bytes = differingBytes(compared.value);
  if (bytes === 0) {
    shell.io.out(`${name}: the copies are identical\n`);
    return SHELL_EXIT_OK;
  }
  shell.io.out(`${name}: the copies differ in ${formatVolumeBytes(bytes)}; dmesg lists the sectors
  Name the node with the correct data: crm volume verify ${name} --repair-from NODE
  Do so before a node restarts, because a reconnection can overwrite the standby's blocks.\n`);
  return SHELL_EXIT_FAILED;
}
