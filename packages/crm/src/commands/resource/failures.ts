/** Shows, sets and clears resource failures. */
import {
  fail,
  formatScore,
  ok,
  parseDuration,
  parseScore,
  type Result,
  score,
} from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement, findResourceElement } from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { Methods, Receipt, RpcFault } from '@holdfast/ipc';
import { type Cluster, type ClusterNode, everyResourcePart, rawFailCount } from '@holdfast/status';
import {
  awaitShellReceipt,
  findCibNodeName,
  fetchCib,
  unknownNodeText,
} from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import type { CleanupExtent } from './cleanup-probes.ts';
import { requireResource } from '../../core/cib/resource-edits.ts';
import { acceptsResumedMoves } from './move-warnings.ts';
import { resolveResourceIds } from '../../core/cib/resource-names.ts';

/**
 * Cleans up only failed resources. Other resources are not probed again, because their dependents would be restarted
 * during the probe.
 */
export function runCleanupCommand(shell: CrmShell, input: CleanupTarget): Promise<ShellExitCode> {
  return forgetHistory(shell, input, true);
}

export function runRefreshCommand(shell: CrmShell, input: CleanupTarget): Promise<ShellExitCode> {
  return forgetHistory(shell, input, false);
}

async function forgetHistory(
  shell: CrmShell,
  input: CleanupTarget,
  onlyFailed: boolean,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const target = findCleanupTarget(cib, input);
  if (!target.ok) return reportShellError(shell, target.fault, 105);
  const { resources, node } = target.value;
  const isAccepted = await acceptsResumedMoves(
    shell,
    cib,
    (candidate, cluster) =>
      (node ?? candidate.name) === candidate.name && hasFailedOn(cluster, candidate, resources),
  );
  if (!isAccepted) return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
  for (const each of resources ?? [undefined]) {
    const params = {
      user: shell.options.user,
      ...(each === undefined ? {} : { resource: each }),
      ...(node === undefined ? {} : { node }),
    };
    const code = await awaitShellReceipt(shell, askCleanup(shell, params, onlyFailed));
    if (code !== SHELL_EXIT_OK) return code;
  }
  // Load this module on demand, because it imports the scheduler.
  const { waitForCleanupProbes } = await import('./cleanup-probes.ts');
  await waitForCleanupProbes(shell, cib, { resources, node });
  return SHELL_EXIT_OK;
}

function hasFailedOn(
  cluster: Cluster,
  node: ClusterNode,
  ids: readonly string[] | undefined,
): boolean {
  return [...everyResourcePart(cluster.resources)].some(
    (part) =>
      (ids?.includes(part.xmlId) ?? true) &&
      (rawFailCount(part, node).count > 0 ||
        part.masked.has(node) ||
        cluster.failures.some((each) => each.resource === part && each.node === node)),
  );
}

async function askCleanup(
  shell: CrmShell,
  params: Methods['resource.cleanup']['params'],
  onlyFailed: boolean,
): Promise<Result<Receipt, RpcFault>> {
  if (onlyFailed) {
    const answer = await callDaemonFromShell(shell, 'resource.cleanup', { ...params, onlyFailed });
    // A daemon started before an upgrade may not support `onlyFailed`, so fall back to a full cleanup.
    if (answer.ok || answer.fault.code !== 'invalid') return answer;
  }
  return callDaemonFromShell(shell, 'resource.cleanup', params);
}

/** The resource and node to clean up. Undefined means all. */
type CleanupTarget = { readonly resource: string | undefined; readonly node: string | undefined };

/** Validates the target, and returns its primitives and the node name as spelled in the configuration. */
function findCleanupTarget(
  cib: XmlElement,
  { resource, node }: CleanupTarget,
): Result<CleanupExtent, string> {
  const found = resource === undefined ? undefined : resolveResourceIds(cib, [resource]);
  if (found?.ok === false) return found;
  const resources = found && [...new Set(found.value.flatMap((id) => primitivesOf(cib, id)))];
  if (node === undefined) return ok({ resources, node });
  const name = findCibNodeName(cib, node);
  return name === undefined ? fail(unknownNodeText(cib, node)) : ok({ resources, node: name });
}

/** Returns the primitives in a resource. A collective resource is cleaned up one primitive at a time. */
function primitivesOf(cib: XmlElement, id: string): readonly string[] {
  const resource = findResourceElement(cib, id);
  if (resource === undefined) return [];
  return everyResourceElement({
    kind: 'element',
    name: 'configuration',
    attributes: {},
    children: [{ kind: 'element', name: 'resources', attributes: {}, children: [resource] }],
  })
    .filter(({ name }) => name === 'primitive')
    .map(({ attributes }) => attributes['id'] ?? '');
}

type FailcountInput = {
  readonly resource: string;
  readonly action: 'show' | 'delete' | 'set';
  readonly node: string;
  readonly count: string | undefined;
  readonly operation: string | undefined;
  readonly interval: string | undefined;
};

export async function runFailcountCommand(
  shell: CrmShell,
  input: FailcountInput,
): Promise<ShellExitCode> {
  const { resource: id } = input;
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const found = requireResource(cib, id);
  if (!found.ok) return reportShellError(shell, found.fault, 105);
  if (found.value.name !== 'primitive')
    return reportShellError(shell, `${id} is a ${found.value.name}; specify one of its primitives`);
  const node = findCibNodeName(cib, input.node);
  if (node === undefined) return reportShellError(shell, unknownNodeText(cib, input.node), 105);
  switch (input.action) {
    case 'show':
      return showCount(shell, cib, id, node);
    case 'delete':
      return runCleanupCommand(shell, input);
    case 'set':
      return setCount(shell, { ...input, node });
  }
}

/** Prints the fail count in the format of Pacemaker's own tool, which scripts parse (C4.8.8). */
function showCount(shell: CrmShell, cib: XmlElement, id: string, name: string): ShellExitCode {
  const cluster = readClusterFromXml(cib, shell.io.now());
  const node = cluster.nodes.find((each) => each.name === name);
  const part = [...everyResourcePart(cluster.resources)].find(({ xmlId }) => xmlId === id);
  const count = node === undefined || part === undefined ? 0 : rawFailCount(part, node).count;
  shell.io.out(`scope=status  name=fail-count-${id} value=${formatScore(score(count))}\n`);
  return SHELL_EXIT_OK;
}

async function setCount(
  shell: CrmShell,
  { resource: id, node, count: text = '', operation = 'monitor', interval = '0' }: FailcountInput,
): Promise<ShellExitCode> {
  const count = parseScore(text);
  if (!count.ok || count.value < 0)
    return reportShellError(shell, `expected a count or INFINITY, found "${text}"`);
  const length = parseDuration(interval);
  if (!length.ok) return reportShellError(shell, `expected an interval, found "${interval}"`);
  const name = `fail-count-${id}#${operation}_${length.value}`;
  const value = formatScore(count.value);
  const { user } = shell.options;
  return awaitShellReceipt(
    shell,
    callDaemonFromShell(shell, 'node.attribute', { node, name, value, lifetime: 'reboot', user }),
  );
}
