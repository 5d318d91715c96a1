/** `resource is-active`: tells cron jobs and `ExecCondition=` whether a service runs on this node. */
import { readClusterFromXml } from '@holdfast/crm-status';
import type { RpcFault } from '@holdfast/ipc';
import { isServiceActive } from '@holdfast/metrics';
import { fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { defineShellCommand } from '../../core/level.ts';

/** `ExecCondition=` takes every lower code for "no", so a mistake would silently skip the job on both nodes. */
const EXIT_UNKNOWN = 255;

export const IS_ACTIVE_COMMAND = defineShellCommand({
  names: 'is-active',
  help: 'Tells by its exit code whether a resource is active on this node.',
  details:
    'It exits silently with 0 if the resource runs here, and is promoted if it can be. It exits silently with 1 if not, if the daemon is stopped, or without quorum. An unknown name or a lack of permission gives an error and 255, which fails a unit in ExecCondition=.',
  arguments: [{ name: 'RESOURCE', kind: 'service' }],
  run: (shell, { resource }) => runIsActiveCommand(shell, resource),
});

async function runIsActiveCommand(shell: CrmShell, name: string): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportFault(shell, status.fault);
  const read = await fetchCib(shell);
  if (!read.ok) return reportFault(shell, read.fault);
  const serving = await callDaemonFromShell(shell, 'node.serving', {});
  if (!serving.ok) return reportFault(shell, serving.fault);
  const found = readClusterFromXml(read.value.cib, shell.io.now());
  const isActive = isServiceActive({ cluster: status.value, found, serving: serving.value }, name);
  if (isActive === undefined)
    return reportShellError(
      shell,
      `there is no resource ${name}; crm resource status lists the resources`,
      EXIT_UNKNOWN,
    );
  return isActive ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** A node whose daemon is stopped or starting is an ordinary standby. */
function reportFault(shell: CrmShell, { code, message }: RpcFault): ShellExitCode {
  return code === 'unreachable' || code === 'not-ready'
    ? SHELL_EXIT_FAILED
    : reportShellError(shell, message, EXIT_UNKNOWN);
}
