/**
 * Implements `node delete` and `node clearstate`, which discard the record of an absent node once it is certain that
 * nothing is running there.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { isCibNodeDaemonStopped, isCibNodeDown, readCibStatus } from '@holdfast/cib';
import { findNodeElement, replaceXmlElement } from '@holdfast/crm-language';
import type { RpcFault } from '@holdfast/ipc';
import { changeCib, fetchCib } from '../../core/cib/change.ts';
import { acceptsRecordLoss } from '../../core/cib/data-records.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { confirmNodeOffFromShell, resolveNodeName } from './fence.ts';

export async function deleteNodeFromShell(shell: CrmShell, called: string): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, called);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const name = known.value;
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  if (status.value.ring.members.includes(name)) {
    return reportShellError(
      shell,
      `${name} is online; run crm cluster stop on that node before deleting it`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const confirmed = await confirmOffUnlessDown(shell, name);
  if (confirmed !== SHELL_EXIT_OK) return confirmed;
  return changeCib(
    shell,
    (cib) => {
      const entry = findNodeElement(cib, name);
      if (entry === undefined) return fail(`there is no node ${name}`);
      return ok(replaceXmlElement(cib, entry, undefined));
    },
    acceptsRecordLoss,
  );
}

/**
 * Requires confirmation that the node is off, unless it is known to be down. A deleted node is never fenced, and its
 * resources are started elsewhere.
 */
async function confirmOffUnlessDown(shell: CrmShell, name: string): Promise<ShellExitCode> {
  const state = await fetchNodeState(shell, name);
  if (!state.ok) return reportShellDaemonFault(shell, state.fault);
  if (state.value === 'down') return SHELL_EXIT_OK;
  if (state.value === 'left-active') return refuseLeftActive(shell, name);
  printShellWarning(
    shell,
    `${name} has neither stopped its resources nor been fenced, so the resources may still be running; run "crm node fence ${name}" to make sure that they are stopped`,
  );
  return confirmNodeOffFromShell(shell, name);
}

/**
 * `node clearstate` confirms that a lost node is off. The command is refused if the node is known to be running
 * resources.
 */
export async function clearNodeStateFromShell(
  shell: CrmShell,
  called: string,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, called);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const state = await fetchNodeState(shell, known.value);
  if (!state.ok) return reportShellDaemonFault(shell, state.fault);
  return state.value === 'left-active'
    ? refuseLeftActive(shell, known.value)
    : confirmNodeOffFromShell(shell, known.value);
}

/** `left-active` means that the node's daemon has stopped while resources were still running. */
async function fetchNodeState(
  shell: CrmShell,
  name: string,
): Promise<Result<'down' | 'left-active' | 'other', RpcFault>> {
  const read = await fetchCib(shell);
  if (!read.ok) return read;
  const state = readCibStatus(read.value.cib).nodes.find((each) => each.name === name);
  if (isCibNodeDown(state)) return ok('down');
  return ok(isCibNodeDaemonStopped(state) ? 'left-active' : 'other');
}

function refuseLeftActive(shell: CrmShell, name: string): ShellExitCode {
  return reportShellError(
    shell,
    `${name} left the cluster with active resources; fence it (crm node fence ${name}), or stop the resources there and run crm fence confirm ${name}`,
    SHELL_EXIT_UNSAFE,
  );
}
