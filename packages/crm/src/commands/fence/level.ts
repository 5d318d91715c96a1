/** The `fence` level: fencing history and status, drills, and manual confirmation that a node is off. */
import { sameNodeName } from '@holdfast/base';
import { fenceHistoryLine } from '@holdfast/crm-status';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import { runFenceDrillCommand } from './drill.ts';
import { setFenceDelay, showFenceRace } from './race.ts';
import { showFenceStatus } from './status.ts';
import {
  defineShellCommand,
  JSON_OPTION,
  type ShellCommand,
  type ShellLevel,
} from '../../core/level.ts';
import { confirmNodeOffFromShell, fenceNodeFromShell, resolveNodeName } from '../node/fence.ts';

const NODE = { name: 'NODE', kind: 'node' } as const;
const MAYBE_NODE = { ...NODE, isOptional: true } as const;

export const fenceShellLevel: ShellLevel = {
  name: 'fence',
  commands: [
    defineShellCommand({
      names: 'history',
      help: 'Show the fencing history, newest last.',
      arguments: [MAYBE_NODE],
      options: [JSON_OPTION],
      run: (shell, { node, json }) => history(shell, node, json),
    }),
    defineShellCommand({
      names: 'status',
      help: 'Show how each node can be fenced, and any fencing in progress.',
      arguments: [MAYBE_NODE],
      options: [JSON_OPTION],
      run: (shell, { node, json }) => showFenceStatus(shell, node, json),
    }),
    defineShellCommand({
      names: 'race',
      help: 'Show which node would fence which after a network split, and which would survive.',
      details:
        'For two nodes, also show the shortest safe fencing delay, based on the times of crm fence drill --really, and the command that sets it.',
      options: [{ name: '--set', help: 'first set the shortest safe delay' }, JSON_OPTION],
      run: (shell, { set, json }) => (set ? setFenceDelay : showFenceRace)(shell, json),
    }),
    defineShellCommand({
      names: 'drill',
      help: 'Test every fencing path of a node.',
      details:
        'Each device is queried for the status of the node. With --really, each fencing level power-cycles the node, and a watchdog resets it.',
      arguments: [NODE],
      options: [
        {
          name: '--device',
          value: { name: 'DEVICE', kind: 'device' },
          help: 'test only this fence device',
        },
        {
          name: '--really',
          help: 'power the node off and on; its resources are recovered elsewhere',
        },
      ],
      run: runFenceDrillCommand,
    }),
    powerCommand('reboot', 'Power-cycle a node.'),
    powerCommand('off', 'Power off a node.'),
    powerCommand('on', 'Power on a node.'),
    defineShellCommand({
      names: 'confirm',
      help: 'Confirm that a lost node is off. Make sure that it really is off first.',
      arguments: [NODE],
      run: (shell, { node }) => confirmNodeOffFromShell(shell, node),
    }),
  ],
};

function powerCommand(action: 'reboot' | 'off' | 'on', help: string): ShellCommand {
  return defineShellCommand({
    names: action,
    help,
    arguments: [NODE],
    run: (shell, { node }) => fenceNodeFromShell(shell, node, action),
  });
}

async function history(
  shell: CrmShell,
  node: string | undefined,
  isJson: boolean,
): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'fence.history', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const entries = answer.value.entries.filter(
    ({ target }) => node === undefined || sameNodeName(target, node),
  );
  // A node that was removed from the cluster may still have a history.
  const known = entries.length > 0 ? undefined : await resolveNodeName(shell, node);
  if (known?.ok === false) return reportShellDaemonFault(shell, known.fault);
  if (isJson) shell.io.out(`${JSON.stringify(entries, undefined, 2)}\n`);
  else if (entries.length === 0) shell.io.out('No fencing has been recorded.\n');
  else for (const entry of entries) shell.io.out(`${fenceHistoryLine(entry)}\n`);
  return SHELL_EXIT_OK;
}
