/** Implements manual fencing of a node and manual confirmation that it is off. */
import { fail, ok, type Result } from '@holdfast/base';
import { clusterOption, readConfiguration } from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { fetchCib, findCibNodeName, unknownNodeText } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  askConfirmation,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  SHELL_EXIT_UNSAFE,
} from '../../core/shell.ts';
import { isCostly, warnOfDeparture } from './departure.ts';

/**
 * Returns the node's name as spelled in the cluster, or the name of the connected node if `name` is undefined. An
 * unknown name produces an error that includes a suggestion.
 */
export async function resolveNodeName(
  shell: CrmShell,
  name: string | undefined,
): Promise<Result<string, RpcFault>> {
  if (name === undefined) {
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    return status.ok ? ok(status.value.node) : status;
  }
  const read = await fetchCib(shell);
  if (!read.ok) return read;
  const known = findCibNodeName(read.value.cib, name);
  if (known !== undefined) return ok(known);
  return fail({ code: 'unknown-node', message: unknownNodeText(read.value.cib, name) });
}

/** Fences a node. If `wanted` is undefined, the cluster's `stonith-action` (reboot or off) is used. */
export async function fenceNodeFromShell(
  shell: CrmShell,
  called: string,
  wanted: 'reboot' | 'off' | 'on' | undefined,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, called);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const name = known.value;
  if (
    wanted !== 'on' &&
    !(await confirmPowerCut(shell, name, `Fencing ${name} will cut its power immediately`))
  ) {
    return reportShellError(
      shell,
      `${name} was not fenced: fencing cuts power to the node and requires confirmation or --force`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const goesDown = wanted !== 'on' && (await warnIfLocalNode(shell, name));
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { configuration } = readConfiguration(read.value.cib);
  const usual = clusterOption(configuration, 'stonith-action');
  const action = wanted ?? usual;
  if (!clusterOption(configuration, 'stonith-enabled'))
    printShellInfo(
      shell,
      'fencing is disabled in the configuration; trying anyway because it was requested manually',
    );
  const answer = await callDaemonFromShell(shell, 'fence.request', {
    node: name,
    action,
    user: shell.options.user,
  });
  if (!answer.ok)
    return goesDown && isDaemonGone(answer.fault)
      ? SHELL_EXIT_OK
      : reportShellDaemonFault(shell, answer.fault);
  shell.io.out(`${answer.value.outcome}\n`);
  return SHELL_EXIT_OK;
}

/** Shows what cutting the node's power would cost, and asks for confirmation. */
export async function confirmPowerCut(
  shell: CrmShell,
  node: string,
  what: string,
): Promise<boolean> {
  const cost = await warnOfDeparture(shell, { nodes: [node], action: 'fence' });
  const outlook = isCostly(cost) ? '' : ', and its resources will be recovered elsewhere';
  return askConfirmation(shell, `${what}${outlook}. Continue?`);
}

/** Warns and returns true if the node to be fenced is the one that this shell is connected to. */
export async function warnIfLocalNode(shell: CrmShell, name: string): Promise<boolean> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok || status.value.node !== name) return false;
  const text = `${name} is the local node and will go down before it can report the result: run "crm fence history" on another node to see it`;
  printShellInfo(shell, text);
  return true;
}

/** Returns true if the connection to the daemon was lost, which is the expected result of fencing its node. */
export function isDaemonGone({ code }: RpcFault): boolean {
  return code === 'unreachable';
}

export async function confirmNodeOffFromShell(
  shell: CrmShell,
  called: string,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, called);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const name = known.value;
  const question = `You are confirming that ${name} is off and will stay off until it is deliberately started. A host in maintenance counts as off if Holdfast and all resources have stopped on it. If a resource is still running there, data will be corrupted; stopping Holdfast on it is not enough. Is it off?`;
  if (!(await askConfirmation(shell, question))) {
    return reportShellError(
      shell,
      `nothing was confirmed: verify that ${name} is off, then repeat the command with --force`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const answer = await callDaemonFromShell(shell, 'fence.confirm', {
    node: name,
    user: shell.options.user,
  });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out(`${answer.value.outcome}\n`);
  return SHELL_EXIT_OK;
}
