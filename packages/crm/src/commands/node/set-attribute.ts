/** Sets or deletes one attribute of a node. */
import { nodeOption } from '@holdfast/cib';
import { awaitShellReceipt } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { acceptsStandby } from './departure.ts';
import { resolveNodeName } from './fence.ts';

export async function setAttribute(
  shell: CrmShell,
  node: string | undefined,
  what: {
    readonly name: string;
    readonly value: string | null;
    readonly lifetime: 'forever' | 'reboot';
  },
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, node);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const isStandby = nodeOption(new Map([[what.name, what.value ?? 'off']]), 'standby');
  if (isStandby && !(await acceptsStandby(shell, [known.value])))
    return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
  return awaitShellReceipt(
    shell,
    callDaemonFromShell(shell, 'node.attribute', {
      ...what,
      node: known.value,
      user: shell.options.user,
    }),
  );
}
