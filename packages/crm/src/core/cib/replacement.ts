/** Records the progress of a node's replacement in its attributes. */
import { readClusterFromXml } from '@holdfast/crm-status';
import { REPLACED_ATTRIBUTE } from '@holdfast/fencing';
import { type ClusterResource, primitivesOf, UNPREPARED_ATTRIBUTE } from '@holdfast/status';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../shell.ts';
import { awaitShellReceipt, fetchCib } from './change.ts';

/** Invalidates the old machine's drills, and notes whether `crm setup node` is due. */
export async function recordReplacement(
  shell: CrmShell,
  node: string,
  needsSetup: (primitive: ClusterResource) => boolean,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { nodes, nodeByName, resources } = readClusterFromXml(read.value.cib, shell.io.now());
  const isDue =
    nodes.length === 2 &&
    nodeByName.get(node)?.isStandby === true &&
    resources.flatMap(primitivesOf).some(needsSetup);
  const code = await setAttribute(
    shell,
    node,
    REPLACED_ATTRIBUTE,
    new Date(shell.io.now()).toISOString(),
  );
  return code === SHELL_EXIT_OK && isDue
    ? setAttribute(shell, node, UNPREPARED_ATTRIBUTE, 'true')
    : code;
}

/** Ends the advice to run `crm setup node`. */
export async function recordPreparation(
  shell: CrmShell,
  nodes: readonly string[],
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  for (const { name, attributes } of readClusterFromXml(read.value.cib, shell.io.now()).nodes) {
    if (!nodes.includes(name) || !attributes.has(UNPREPARED_ATTRIBUTE)) continue;
    const code = await setAttribute(shell, name, UNPREPARED_ATTRIBUTE, null);
    if (code !== SHELL_EXIT_OK) return code;
  }
  return SHELL_EXIT_OK;
}

function setAttribute(
  shell: CrmShell,
  node: string,
  name: string,
  value: string | null,
): Promise<ShellExitCode> {
  const change = { node, name, value, lifetime: 'forever', user: shell.options.user } as const;
  return awaitShellReceipt(shell, callDaemonFromShell(shell, 'node.attribute', change));
}
