/** A canceled migration keeps a guest on its node for a while. A new request by the user is tried at once. */
import { readClusterFromXml } from '@holdfast/crm-status';
import { tiedResources, everyResourcePart } from '@holdfast/status';
import { awaitShellReceipt, fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';

type Scope = { readonly resource: string } | { readonly nodes: readonly string[] };

/** Call this after the change, because the cluster would otherwise repeat the earlier request first. */
export async function clearCanceledMigrations(
  shell: CrmShell,
  scope: Scope,
): Promise<ShellExitCode> {
  const read = shell.cibFile === undefined ? await fetchCib(shell) : undefined;
  if (read?.ok !== true) return SHELL_EXIT_OK;
  const cluster = readClusterFromXml(read.value.cib, shell.io.now());
  const canceled = cluster.failures
    .filter(({ resource, entry }) => resource.canceledMigration === entry)
    .filter(({ resource, node }) =>
      'nodes' in scope
        ? scope.nodes.includes(node.name)
        : everyResourcePart(tiedResources(cluster)(resource)).some(
            ({ xmlId }) => xmlId === scope.resource,
          ),
    );
  for (const { resource, node } of canceled) {
    const params = {
      resource: resource.xmlId,
      node: node.name,
      user: shell.options.user,
      onlyFailed: true,
    };
    const code = await awaitShellReceipt(
      shell,
      callDaemonFromShell(shell, 'resource.cleanup', params),
    );
    if (code !== SHELL_EXIT_OK) return code;
  }
  return SHELL_EXIT_OK;
}
