/**
 * The `maintenance` level, which suspends management of the whole cluster or of one resource while an administrator
 * works on it.
 */
import { setCibClusterProperty } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import { everyResourcePart } from '@holdfast/status';
import { changeCib, fetchCib } from '../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../core/shell.ts';
import { defineShellCommand, type ShellCommand, type ShellLevel } from '../core/level.ts';
import { requireResource, setMeta } from '../core/cib/resource-edits.ts';

const RESOURCE = { name: 'RESOURCE', kind: 'resource' } as const;

export const maintenanceLevel: ShellLevel = {
  name: 'maintenance',
  commands: [
    switchCommand(
      'on',
      'true',
      'Enable maintenance mode, in which resources are not started, stopped or monitored.',
    ),
    switchCommand('off', 'false', 'Disable maintenance mode and resume managing resources.'),
    defineShellCommand({
      names: 'action',
      help: "Run an action of a resource's agent on this node, bypassing the cluster.",
      details: 'Allowed only while the resource is unmanaged or in maintenance mode.',
      arguments: [RESOURCE, { name: 'OPERATION', kind: 'operation' }],
      run: (shell, { resource, operation }) => runOperation(shell, resource, operation),
    }),
  ],
};

function switchCommand(names: string, value: 'true' | 'false', help: string): ShellCommand {
  return defineShellCommand({
    names,
    help,
    arguments: [{ ...RESOURCE, isOptional: true, help: 'default: the whole cluster' }],
    run: (shell, { resource }) =>
      changeCib(shell, (cib) =>
        resource === undefined
          ? { ok: true, value: setCibClusterProperty(cib, 'maintenance-mode', value) }
          : setMeta(cib, resource, {
              name: 'maintenance',
              value,
              managesChildren: shell.managesChildren,
            }),
      ),
  });
}

async function runOperation(
  shell: CrmShell,
  resource: string,
  task: string,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const found = requireResource(read.value.cib, resource);
  if (!found.ok) return reportShellError(shell, found.fault, 105);
  const { resources } = readClusterFromXml(read.value.cib, shell.io.now());
  const parts = [...everyResourcePart(resources)].filter(({ xmlId }) => xmlId === resource);
  if (parts.some(({ isManaged }) => isManaged))
    return reportShellError(
      shell,
      `${resource} is managed, so the cluster would interfere; run "crm maintenance on ${resource}" first`,
      SHELL_EXIT_UNSAFE,
    );
  const { user } = shell.options;
  const answer = await callDaemonFromShell(shell, 'resource.run', { resource, task, user });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { rc, reason, output } = answer.value;
  if (output !== '') shell.io.out(output.endsWith('\n') ? output : `${output}\n`);
  const why = reason === '' ? '' : `: ${reason}`;
  shell.io.out(`${resource}: ${task} returned ${rc}${why}\n`);
  return rc === 0 ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}
