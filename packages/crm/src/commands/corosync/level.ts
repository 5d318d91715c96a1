/** The `corosync` level, which manages the ring and corosync.conf. */
import { getConfValues, setConfValue } from '@holdfast/corosync-conf';
import type { ConfChangeRecord, LinkRecord } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  printShellWarning,
} from '../../core/shell.ts';
import { COROSYNC_TOOL_COMMANDS } from '../cluster/all-node-commands.ts';
import { joinShellLines, ringLines, showClusterStatus } from '../cluster/level.ts';
import {
  SHELL_EXIT_NO_INPUT,
  corosyncConfShowCommand,
  corosyncConfWriteCommand,
} from '../../host/corosync-file.ts';
import { editCorosyncLinks, COROSYNC_LINK_USAGE } from './link.ts';
import { addCorosyncNode, removeCorosyncNode } from './nodes.ts';
import { showQdeviceStatus } from './qdevice.ts';
import { showQnetdStatus } from './qnetd.ts';
import { corosyncConfVerifyCommand } from './verify.ts';
import {
  defineFreeShellCommand,
  defineShellCommand,
  JSON_OPTION,
  type ShellLevel,
} from '../../core/level.ts';
import { showQuorumStatus } from '../quorum/level.ts';

const PATH = { name: 'PATH', kind: 'text' } as const;

export const corosyncLevel: ShellLevel = {
  name: 'corosync',
  commands: [
    defineShellCommand({
      names: 'status',
      help: "Show the ring and votes, this node's arbitrator connection (qdevice), or the arbitrator's own status (qnetd).",
      arguments: [{ name: 'PART', kind: ['ring', 'quorum', 'qdevice', 'qnetd'], isOptional: true }],
      options: [JSON_OPTION],
      run: (shell, { part, json }) => {
        switch (part) {
          case undefined:
            return showClusterStatus(shell, json);
          case 'quorum':
            return showQuorumStatus(shell, json);
          case 'ring':
            return showRingStatus(shell, json);
          case 'qdevice':
            return showQdeviceStatus(shell, json);
          case 'qnetd':
            return showQnetdStatus(shell, json);
        }
      },
    }),
    defineShellCommand({
      names: 'show',
      help: "Show this node's corosync.conf.",
      run: show,
    }),
    defineShellCommand({
      names: 'get',
      help: 'Show a value from corosync.conf, as in: get totem.token.',
      arguments: [PATH],
      run: (shell, { path }) => get(shell, path),
    }),
    defineShellCommand({
      names: 'set',
      help: "Change a value in this node's corosync.conf.",
      arguments: [
        PATH,
        { name: 'VALUE', kind: 'text' },
        {
          name: 'INDEX',
          kind: { from: 0, to: 999 },
          isOptional: true,
          help: 'index of the section, starting at 0, if several have this name',
        },
      ],
      run: set,
    }),
    defineShellCommand({
      names: 'edit',
      help: "Edit this node's corosync.conf with the editor set in EDITOR.",
      run: edit,
    }),
    defineFreeShellCommand({
      names: 'link',
      usage: COROSYNC_LINK_USAGE,
      help: 'Show or change the links between the nodes.',
      arguments: [
        { name: 'ACTION', kind: ['show', 'add', 'update', 'remove'], isOptional: true },
        { name: 'NODE=ADDRESS', kind: 'text', isOptional: true, isRepeated: true },
      ],
      run: editCorosyncLinks,
    }),
    defineShellCommand({
      names: 'add-node',
      help: 'Add a node to corosync.conf.',
      arguments: [
        { name: 'ADDRESSES', kind: 'address', help: 'one address per link, separated by commas' },
        { name: 'NAME', kind: 'text', isOptional: true },
      ],
      run: (shell, { addresses, name }) => addCorosyncNode(shell, addresses, name),
    }),
    defineShellCommand({
      names: 'del-node',
      help: 'Remove a node from corosync.conf. Stop the node first.',
      arguments: [{ name: 'NODE', kind: 'node' }],
      run: (shell, { node }) => removeCorosyncNode(shell, node),
    }),
    defineShellCommand({
      names: 'reload',
      help: 'Reload corosync.conf on all members.',
      options: [{ name: '--dry-run', help: 'only show what would change' }],
      run: (shell, { dryRun }) => reload(shell, dryRun),
    }),
    defineShellCommand({
      names: 'verify',
      help: 'Check corosync.conf for errors and show the effective voting rules.',
      arguments: [{ name: 'FILE', kind: 'file', isOptional: true }],
      run: (shell, { file }) => corosyncConfVerifyCommand(shell, file),
    }),
    ...COROSYNC_TOOL_COMMANDS,
  ],
};

async function showRingStatus(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { ring, counters } = answer.value;
  const counts = Object.entries(counters).map(
    ([name, count]) => `  ${name}: ${Math.round(count * 1000) / 1000}`,
  );
  shell.io.out(
    isJson
      ? `${JSON.stringify({ ...ring, counters }, undefined, 2)}\n`
      : joinShellLines([
          ...ringLines(answer.value),
          ...ring.links.map(linkLine),
          'Counters:',
          ...counts,
        ]),
  );
  return SHELL_EXIT_OK;
}

/** Formats a link, such as `Link 0 to hatwo:  up, 0.21 ms round trip`. */
function linkLine({ link, node, state, rttMs, downs }: LinkRecord): string {
  const head = `Link ${link} to ${node}:`.padEnd(18);
  const trip = rttMs === null || state !== 'up' ? '' : `, ${rttMs.toFixed(2)} ms round trip`;
  const past = downs === 0 ? '' : `, was down ${downs === 1 ? 'once' : `${downs} times`}`;
  return `${head}${state === 'no-interface' ? 'down: no local interface has its address' : state}${trip}${past}`;
}

async function show(shell: CrmShell): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  shell.io.out(read.value.text);
  return SHELL_EXIT_OK;
}

async function get(shell: CrmShell, path: string): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  const values = getConfValues(read.value.text, path);
  if (!values.ok) return reportShellError(shell, values.fault);
  shell.io.out(joinShellLines(values.value));
  return SHELL_EXIT_OK;
}

async function set(
  shell: CrmShell,
  { path, value, index }: { path: string; value: string; index: number | undefined },
): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  const edited = setConfValue(read.value.text, path, value, index);
  return edited.ok
    ? corosyncConfWriteCommand(shell, read.value, edited.value.text)
    : reportShellError(shell, edited.fault);
}

/**
 * Opens the file in an editor. If the daemon would not start with the edited version, the file is not written, and the
 * user can edit it again.
 */
async function edit(shell: CrmShell): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  if (shell.io.edit === undefined)
    return reportShellError(shell, 'an editor needs a terminal; use "corosync set" instead');
  for (let { text } = read.value; ;) {
    const edited = await shell.io.edit(text, '.conf');
    if (!edited.ok) return reportShellError(shell, edited.fault);
    if (edited.value === read.value.text) return SHELL_EXIT_OK;
    const code = await corosyncConfWriteCommand(shell, read.value, edited.value);
    if (code === SHELL_EXIT_OK || (await shell.io.confirm?.('Edit it again?')) !== true)
      return code;
    text = edited.value;
  }
}

async function reload(shell: CrmShell, dry: boolean): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'corosync.reload', {
    dry,
    user: shell.options.user,
  });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { outcome, changes, warnings } = answer.value;
  if (shell.options.isJson) {
    shell.io.out(`${JSON.stringify(answer.value, undefined, 2)}\n`);
    return SHELL_EXIT_OK;
  }
  for (const warning of warnings) printShellWarning(shell, warning);
  shell.io.out(joinShellLines([outcome, ...changeLines(changes)]));
  return SHELL_EXIT_OK;
}

/** Lists the changes that take effect immediately, followed by those that need a restart. */
function changeLines(changes: readonly ConfChangeRecord[]): readonly string[] {
  if (changes.length === 0) return ['No differences from the running configuration.'];
  const said = ({ key, from, to }: ConfChangeRecord): string =>
    `  ${key}: ${from === '' ? '(none)' : from} → ${to === '' ? '(none)' : to}`;
  const now = changes.filter(({ effect }) => effect === 'now').map(said);
  const later = changes.filter(({ effect }) => effect === 'restart').map(said);
  return [
    ...(now.length === 0 ? [] : ['Effective immediately:', ...now]),
    ...(later.length === 0
      ? []
      : ['Takes effect after holdfastd is restarted on every node:', ...later]),
  ];
}
