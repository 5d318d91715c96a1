/** The `crm resource` commands that show constraints, operations and scores. */
import { sameNodeName } from '@holdfast/base';
import { type HistoryEntry, readCibStatus, type XmlElement } from '@holdfast/cib';
import { selectCrmObjects, showCrmObjects } from '@holdfast/crm-language';
import { cibNodeNames, fetchCib, unknownNodeText } from '../../core/cib/change.ts';
import {
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { defineShellCommand, type ShellCommand } from '../../core/level.ts';
import { resolvePrimitives, resolveResourceIds } from '../../core/cib/resource-names.ts';

/** Exit code for an unknown resource or node. */
const NOT_FOUND: ShellExitCode = 105;
const RESOURCE = { name: 'RESOURCE', kind: 'service' } as const;

export const RESOURCE_VIEW_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'constraints',
    help: 'Shows the constraints that refer to a resource.',
    arguments: [RESOURCE],
    run: (shell, { resource }) =>
      withResourceOf(shell, resource, (cib, ids) => showConstraints(shell, cib, ids)),
  }),
  defineShellCommand({
    names: 'operations',
    help: 'Shows the results of the latest resource operations.',
    arguments: [
      { ...RESOURCE, isOptional: true },
      { name: 'NODE', kind: 'node', isOptional: true },
    ],
    run: (shell, chosen) =>
      withResourceOf(shell, chosen.resource, (cib) => showOperations(shell, cib, chosen)),
  }),
  defineShellCommand({
    names: 'scores',
    help: 'Shows the score of every resource on every node.',
    run: async (shell) => {
      const { runSimulateCommand } = await import('../simulate/command.ts');
      return runSimulateCommand(shell, ['--format', 'scores']);
    },
  }),
];

/** Calls `use` with the CIB, or reports an error if the resource does not exist. */
async function withResourceOf(
  shell: CrmShell,
  id: string | undefined,
  use: (cib: XmlElement, ids: readonly string[]) => ShellExitCode,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const found = id === undefined ? undefined : resolveResourceIds(read.value.cib, [id]);
  if (found?.ok === false) return reportShellError(shell, found.fault, NOT_FOUND);
  return use(read.value.cib, found?.value ?? []);
}

function showConstraints(shell: CrmShell, cib: XmlElement, ids: readonly string[]): ShellExitCode {
  const request = { before: cib, cib, privateNames: [] };
  const related = selectCrmObjects(
    request,
    ids.map((id) => `related:${id}`),
  );
  const constraints = related.ok ? related.value.filter(({ name }) => name.startsWith('rsc_')) : [];
  shell.io.out(showCrmObjects(request, constraints));
  return SHELL_EXIT_OK;
}

function showOperations(
  shell: CrmShell,
  cib: XmlElement,
  chosen: { readonly resource: string | undefined; readonly node: string | undefined },
): ShellExitCode {
  const { nodes } = readCibStatus(cib);
  // Remote nodes appear only in the status section.
  const names = [...cibNodeNames(cib), ...nodes.map(({ name }) => name)];
  const { node: typed = '' } = chosen;
  const wanted = names.find((name) => sameNodeName(name, typed));
  if (typed !== '' && wanted === undefined)
    return reportShellError(shell, unknownNodeText(cib, typed), NOT_FOUND);
  const isChosen = primitiveFilter(cib, chosen.resource);
  for (const { name: node, history } of nodes) {
    if (wanted !== undefined && wanted !== node) continue;
    for (const { resource, ops } of history) {
      // A clone instance is recorded as `web:1`.
      const id = resource.replace(/:\d+$/, '');
      if (!isChosen(id)) continue;
      for (const entry of ops)
        shell.io.out(`${resource} on ${node}: ${describeOperation(entry)}\n`);
    }
  }
  return SHELL_EXIT_OK;
}

function primitiveFilter(cib: XmlElement, name: string | undefined): (id: string) => boolean {
  if (name === undefined) return () => true;
  const found = resolvePrimitives(cib, [name]);
  return (id) => found.ok && found.value.some(({ attributes }) => attributes['id'] === id);
}

/** Returns a description such as `monitor every 10 s: exit code 0 after 33 ms`. */
function describeOperation({ task, intervalMs, rc, execMs, exitReason }: HistoryEntry): string {
  const every = intervalMs === 0 ? '' : ` every ${intervalMs / 1000} s`;
  const reason = exitReason === '' ? '' : ` (${exitReason})`;
  return `${task}${every}: exit code ${rc} after ${execMs} ms${reason}`;
}
