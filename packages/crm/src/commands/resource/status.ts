/** `resource status`: shows where resources are running. */
import { cibSectionElements } from '@holdfast/crm-language';
import { activeNodesOf, readClusterFromXml, type ShellActiveNode } from '@holdfast/crm-status';
import { describeResourceStatus, statusBulletLine } from '@holdfast/status';
import { fetchCib } from '../../core/cib/change.ts';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import { resolveResourceIds } from '../../core/cib/resource-names.ts';

export async function showResourceStatus(
  shell: CrmShell,
  names: readonly string[],
  isJson: boolean,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const resolved = resolveResourceIds(cib, names);
  if (!resolved.ok) return reportShellError(shell, resolved.fault, 105);
  const ids = resolved.value;
  const cluster = readClusterFromXml(cib, shell.io.now());
  if (isJson) {
    const all = cibSectionElements(cib, 'resources').map(
      ({ attributes }) => attributes['id'] ?? '',
    );
    const chosen = ids.length > 0 ? ids : all;
    const found = chosen.map((id) => ({ id, runningOn: activeNodesOf(cluster, id) }));
    shell.io.out(`${JSON.stringify(found, undefined, 2)}\n`);
  } else if (ids.length === 0) {
    const lines = describeResourceStatus(cluster, { showsPending: true }).map(
      (line) => `  ${statusBulletLine(line)}`,
    );
    shell.io.out(lines.length === 0 ? 'NO resources configured\n' : `${lines.join('\n')}\n`);
  } else {
    for (const id of ids)
      shell.io.out(`${placeLines(id, activeNodesOf(cluster, id)).join('\n')}\n`);
  }
  return SHELL_EXIT_OK;
}

/** Scripts match this wording, including the trailing `Promoted`. */
function placeLines(id: string, places: readonly ShellActiveNode[]): readonly string[] {
  if (places.length === 0) return [`resource ${id} is NOT running`];
  return places.map(
    ({ node, role }) => `resource ${id} is running on: ${node} ${role === 'Promoted' ? role : ''}`,
  );
}
