/** Sets or deletes one attribute of a node. */
import { nodeName } from '@holdfast/base';
import { nodeOption, setNodeAttribute } from '@holdfast/cib';
import { findNodeElement } from '@holdfast/crm-language';
import { awaitShellReceipt, fetchCibConfiguration } from '../../core/cib/change.ts';
import { acceptsRecordLoss } from '../../core/cib/data-records.ts';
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

type AttributeChange = {
  readonly name: string;
  readonly value: string | null;
  readonly lifetime: 'forever' | 'reboot';
};

export async function setAttribute(
  shell: CrmShell,
  node: string | undefined,
  what: AttributeChange,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, node);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const isStandby = nodeOption(new Map([[what.name, what.value ?? 'off']]), 'standby');
  const isAccepted = isStandby
    ? await acceptsStandby(shell, [known.value])
    : await acceptsAttributeLoss(shell, known.value, what);
  if (!isAccepted) return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
  return awaitShellReceipt(
    shell,
    callDaemonFromShell(shell, 'node.attribute', {
      ...what,
      node: known.value,
      user: shell.options.user,
    }),
  );
}

/** If the configuration cannot be read, the receipt still states the loss. */
async function acceptsAttributeLoss(
  shell: CrmShell,
  node: string,
  { name, value, lifetime }: AttributeChange,
): Promise<boolean> {
  const read = lifetime === 'forever' ? await fetchCibConfiguration(shell) : undefined;
  if (read?.ok !== true) return true;
  const before = read.value.cib;
  const id = findNodeElement(before, node)?.attributes['id'];
  if (id === undefined) return true;
  const cib = setNodeAttribute(before, { node: nodeName(node), id, name, value });
  return acceptsRecordLoss(shell, { before, cib });
}
