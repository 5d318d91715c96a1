/** Implements `crm volume verify`: the comparison by a user or by the timer, and the repair. */
import { type Result, ok } from '@holdfast/base';
import { type DrbdResource, isDrbdVerifying } from '@holdfast/drbd';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import type { NodePair, RecipeNode } from '../../../change/nodes.ts';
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
import { pairDifferingBytes, planRemainingRepair, planRepair, repairPlan } from './repair.ts';
import { differingBytes } from './resync.ts';
import { drbdHostOf } from '../copies.ts';
import type { ChangeContext, PlanOutcome } from '../../../change/plan.ts';
import { DRY_RUN_TEXT } from '../../../change/plan-text.ts';

type VerifyRequest = { readonly resource: string | undefined; readonly dryRun: boolean };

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
export async function verifyOnSchedule(
  shell: CrmShell,
  node: RecipeNode,
  { resource: name, dryRun }: VerifyRequest,
): Promise<ShellExitCode> {
  // The timer stays enabled when the last volume is removed.
  const { stderr } = await drbdHostOf(node.access).run(['drbdadm', 'dump', 'all']);
  if (name === undefined && stderr.includes('no resources defined')) return SHELL_EXIT_OK;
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

/** The comparison changes nothing, so it is a part of the planning, and needs no lock. */
export async function planVolumeRepair(
  { shell, nodes }: ChangeContext,
  request: VerifyRequest & { readonly resource: string; readonly repairFrom: string },
): Promise<PlanOutcome> {
  const { resource, repairFrom, dryRun } = request;
  const pair = await readPair(nodes, resource, repairFrom);
  if (!pair.ok) return pair;
  const remaining = planRemainingRepair(shell, pair.value);
  if (remaining !== undefined) return ok(remaining);
  if (hasKnownDifferences(pair.value)) return planRepair(shell, pair.value);
  const compared = await compareCopies(shell, primaryFirst(pair.value)[1], dryRun);
  if (!compared.ok) return compared;
  if (differingBytes(compared.value) === 0) {
    const { change } = repairPlan(shell, pair.value, []);
    return ok({ change, steps: [], text: dryRun ? '' : `${resource}: the copies are identical\n` });
  }
  const current = await onBothCopies(pair.value, readCopy);
  return current.ok ? planRepair(shell, current.value) : current;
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
  if (dryRun) {
    shell.io.out(DRY_RUN_TEXT);
    return SHELL_EXIT_OK;
  }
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
