/** Implements `corosync add-node` and `del-node`, which change the nodelist in corosync.conf. */
import { addConfNode, removeConfNode } from '@holdfast/corosync-conf';
import {
  type ShellExitCode,
  askConfirmation,
  reportShellError,
  type CrmShell,
  SHELL_EXIT_UNSAFE,
} from '../../core/shell.ts';
import {
  SHELL_EXIT_NO_INPUT,
  corosyncConfShowCommand,
  corosyncConfWriteCommand,
} from '../../host/corosync-file.ts';

export async function addCorosyncNode(
  shell: CrmShell,
  addresses: string,
  name: string | undefined,
): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  const added = addConfNode(read.value.text, { addresses: addresses.split(','), name });
  return added.ok
    ? corosyncConfWriteCommand(shell, read.value, added.value)
    : reportShellError(shell, added.fault);
}

/**
 * Removes a node from the file. Asks for confirmation first, because the cluster will then ignore that node's traffic.
 */
export async function removeCorosyncNode(shell: CrmShell, node: string): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  const removed = removeConfNode(read.value.text, node);
  if (!removed.ok) return reportShellError(shell, removed.fault);
  const question = `${node} will no longer be able to join the cluster and must already be stopped. Remove it?`;
  if (!(await askConfirmation(shell, question)))
    return reportShellError(
      shell,
      'nothing was removed; use --force to remove the node without confirmation',
      SHELL_EXIT_UNSAFE,
    );
  return corosyncConfWriteCommand(shell, read.value, removed.value);
}
