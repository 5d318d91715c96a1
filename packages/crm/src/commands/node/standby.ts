/** Implements `node standby` and `node online` for one or several nodes. */
import { ok, type Result } from '@holdfast/base';
import { readCibStatus } from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { awaitShellReceipt, cibNodeNames, fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { clearCanceledMigrations } from '../resource/canceled-migrations.ts';
import { acceptsResumedMoves } from '../resource/move-warnings.ts';
import { acceptsStandby } from './departure.ts';
import { resolveNodeName } from './fence.ts';
import { recordPreparation } from '../../core/cib/replacement.ts';

type NodeChoice = { readonly node: readonly string[]; readonly all: boolean };
type Standby = { readonly value: string | null; readonly lifetime: 'forever' | 'reboot' };

/** Starts standby with the given lifetime. `off` ends both permanent standby and standby until reboot. */
export async function changeStandby(
  shell: CrmShell,
  choice: NodeChoice,
  wanted: Standby['lifetime'] | 'off',
): Promise<ShellExitCode> {
  if (choice.all && choice.node.length > 0)
    return reportShellError(shell, 'specify either --all or nodes', SHELL_EXIT_USAGE);
  const nodes = await chosenNodes(shell, choice);
  if (!nodes.ok) return reportShellDaemonFault(shell, nodes.fault);
  const declined = (): ShellExitCode =>
    reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
  if (wanted !== 'off')
    return (await acceptsStandby(shell, nodes.value))
      ? (await setStandby(shell, nodes.value, { value: 'on', lifetime: wanted })) ||
          clearCanceledMigrations(shell, { nodes: nodes.value })
      : declined();
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const isAccepted = await acceptsResumedMoves(
    shell,
    read.value.cib,
    ({ name, isStandby }) => isStandby && nodes.value.includes(name),
  );
  if (!isAccepted) return declined();
  const states = readCibStatus(read.value.cib).nodes;
  const untilReboot = nodes.value.filter((node) =>
    states.some((each) => each.name === node && each.transientAttributes['standby'] !== undefined),
  );
  return (
    (await recordPreparation(shell, nodes.value)) ||
    (await setStandby(shell, untilReboot, { value: null, lifetime: 'reboot' })) ||
    setStandby(shell, nodes.value, { value: 'off', lifetime: 'forever' })
  );
}

async function chosenNodes(
  shell: CrmShell,
  { node, all }: NodeChoice,
): Promise<Result<readonly string[], RpcFault>> {
  if (all) {
    const read = await fetchCib(shell);
    return read.ok ? ok(cibNodeNames(read.value.cib)) : read;
  }
  const names = new Set<string>();
  for (const typed of node.length === 0 ? [undefined] : node) {
    const known = await resolveNodeName(shell, typed);
    if (!known.ok) return known;
    names.add(known.value);
  }
  return ok([...names]);
}

/** Sends the requests together, so that resources do not move to a node that is next in line. */
async function setStandby(
  shell: CrmShell,
  nodes: readonly string[],
  standby: Standby,
): Promise<ShellExitCode> {
  const change = { name: 'standby', ...standby, user: shell.options.user };
  const codes = await Promise.all(
    nodes.map((node) =>
      awaitShellReceipt(shell, callDaemonFromShell(shell, 'node.attribute', { ...change, node })),
    ),
  );
  return codes.find((code) => code !== SHELL_EXIT_OK) ?? SHELL_EXIT_OK;
}
