/** The `node` level: standby, maintenance, attributes, fencing and node listings. */
import { fail, ok, ownValue } from '@holdfast/base';
import {
  cibConfigurationElement,
  firstChild,
  formatXml,
  maskCibSecrets,
  readCibStatus,
  setNvPair,
} from '@holdfast/cib';
import {
  cibSectionElements,
  findNodeElement,
  nvpairValue,
  replaceXmlElement,
  showNode,
} from '@holdfast/crm-language';
import {
  changeCib,
  cibNodeNames,
  fetchCib,
  findCibNodeName,
  unknownNodeText,
} from '../../core/cib/change.ts';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import { defineShellCommand, PAIR_ARGUMENTS, type ShellLevel } from '../../core/level.ts';
import { newerAttributeValue } from './attributes.ts';
import { clearNodeStateFromShell, deleteNodeFromShell } from './delete.ts';
import { fenceNodeFromShell, resolveNodeName } from './fence.ts';
import { setAttribute } from './set-attribute.ts';
import { changeStandby } from './standby.ts';

const NODE = { name: 'NODE', kind: 'node' } as const;
const THIS_NODE = { ...NODE, isOptional: true, help: 'default: the local node' } as const;
const NODES = { ...THIS_NODE, isRepeated: true } as const;
const ALL_NODES = { name: '--all', help: 'act on all nodes' } as const;

export const nodeLevel: ShellLevel = {
  name: 'node',
  commands: [
    defineShellCommand({
      names: 'standby',
      help: 'Put a node in standby, moving all resources off it.',
      details:
        'Warns if a service has nowhere to go, and then waits 10 s on a terminal, so that you can cancel. The interactive shell waits for an answer.',
      arguments: [
        NODES,
        {
          name: 'LIFETIME',
          kind: ['reboot', 'forever'],
          isOptional: true,
          help: 'reboot: until the node leaves the cluster; forever (default): until "online"',
        },
      ],
      options: [ALL_NODES],
      run: (shell, input) => changeStandby(shell, input, input.lifetime ?? 'forever'),
    }),
    defineShellCommand({
      names: 'online',
      help: 'Take a node out of standby, so that it can run resources again.',
      arguments: [NODES],
      options: [ALL_NODES],
      run: (shell, input) => changeStandby(shell, input, 'off'),
    }),
    defineShellCommand({
      names: 'maintenance',
      help: 'Put a node in maintenance mode, leaving its resources unmanaged.',
      arguments: [
        THIS_NODE,
        { name: 'STATE', kind: ['on', 'off'], isOptional: true, help: 'off: the same as "ready"' },
      ],
      run: (shell, { node, state }) => {
        const value = String(state !== 'off');
        return setAttribute(shell, node, { name: 'maintenance', value, lifetime: 'forever' });
      },
    }),
    defineShellCommand({
      names: 'ready',
      help: 'Take a node out of maintenance mode.',
      arguments: [THIS_NODE],
      run: (shell, { node }) =>
        setAttribute(shell, node, { name: 'maintenance', value: 'false', lifetime: 'forever' }),
    }),
    defineShellCommand({
      names: 'attribute',
      help: 'Set, show or delete a permanent node attribute.',
      arguments: [NODE, ...PAIR_ARGUMENTS],
      run: (shell, input) => attribute(shell, input, 'forever'),
    }),
    defineShellCommand({
      names: 'status-attr',
      help: 'Set, show or delete a transient node attribute, which is cleared when the node leaves.',
      arguments: [NODE, ...PAIR_ARGUMENTS],
      run: (shell, input) => attribute(shell, input, 'reboot'),
    }),
    defineShellCommand({
      names: 'utilization',
      help: "Set, show or delete a node's utilization capacity.",
      arguments: [NODE, ...PAIR_ARGUMENTS],
      run: utilization,
    }),
    defineShellCommand({
      names: 'fence',
      help: 'Fence a node and wait until it is confirmed off.',
      details: 'Asks for confirmation. For non-interactive use, run crm with --force.',
      arguments: [NODE],
      run: (shell, { node }) => fenceNodeFromShell(shell, node, undefined),
    }),
    defineShellCommand({
      names: 'clearstate',
      help: 'Confirm that a lost node is off. Make sure that it really is off first.',
      arguments: [NODE],
      run: (shell, { node }) => clearNodeStateFromShell(shell, node),
    }),
    defineShellCommand({
      names: 'delete',
      help: 'Delete an offline node from the configuration.',
      details:
        'A lost node may still be running resources: confirm that it is off, or use --force. For a node that left with active resources, run crm fence confirm first.',
      arguments: [NODE],
      run: (shell, { node }) => deleteNodeFromShell(shell, node),
    }),
    defineShellCommand({
      names: 'show list',
      help: 'Show the node configuration, and which nodes are offline.',
      arguments: [{ ...NODE, isOptional: true }],
      run: (shell, { node }) => show(shell, node),
    }),
    defineShellCommand({
      names: 'status',
      help: 'Show nodes as XML.',
      arguments: [{ ...NODE, isOptional: true }],
      run: (shell, { node }) => statusXml(shell, node),
    }),
    defineShellCommand({
      names: 'server',
      help: 'List node names.',
      arguments: [{ ...NODE, isOptional: true, isRepeated: true }],
      run: (shell, { node }) => server(shell, node),
    }),
  ],
};

type Lifetime = 'forever' | 'reboot';

type PairInput = {
  readonly node: string;
  readonly action: 'set' | 'show' | 'delete';
  readonly name: string;
  readonly value: string | undefined;
};

async function attribute(
  shell: CrmShell,
  { node, action, name, value }: PairInput,
  lifetime: Lifetime,
): Promise<ShellExitCode> {
  switch (action) {
    case 'set':
      if (value === undefined) return reportShellError(shell, 'expected set NAME VALUE');
      return setAttribute(shell, node, { name, value, lifetime });
    case 'delete':
      return setAttribute(shell, node, { name, value: null, lifetime });
    case 'show':
      return showAttribute(shell, node, name, lifetime);
  }
}

async function showAttribute(
  shell: CrmShell,
  called: string,
  wanted: string,
  lifetime: Lifetime,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, called);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const name = known.value;
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const entry = findNodeElement(cib, name);
  const state = readCibStatus(cib).nodes.find((each) => each.name === name);
  const value =
    lifetime === 'reboot'
      ? ownValue(state?.transientAttributes ?? {}, wanted)
      : entry && nvpairValue(entry, 'instance_attributes', wanted);
  const newer =
    lifetime === 'reboot' ? await newerAttributeValue(shell, name, wanted, value) : undefined;
  if (newer !== undefined) printShellInfo(shell, newer);
  if (value === undefined)
    return reportShellError(shell, `${name} has no attribute ${wanted}`, 105);
  const scope = lifetime === 'reboot' ? 'status' : 'nodes';
  shell.io.out(`scope=${scope}  name=${wanted} value=${value}\n`);
  return SHELL_EXIT_OK;
}

async function utilization(
  shell: CrmShell,
  { node, action, name: key, value = '' }: PairInput,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, node);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const name = known.value;
  switch (action) {
    case 'show':
      return showUtilization(shell, name, key);
    case 'delete':
      return setUtilization(shell, name, key, null);
    case 'set':
      if (!/^\d+$/.test(value))
        return reportShellError(shell, `expected a whole number, found "${value}"`);
      return setUtilization(shell, name, key, value);
  }
}

async function showUtilization(shell: CrmShell, name: string, key: string): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const entry = findNodeElement(read.value.cib, name);
  const found = entry && nvpairValue(entry, 'utilization', key);
  if (found === undefined)
    return reportShellError(shell, `${name} has no utilization attribute ${key}`, 105);
  shell.io.out(`${found}\n`);
  return SHELL_EXIT_OK;
}

function setUtilization(
  shell: CrmShell,
  name: string,
  key: string,
  value: string | null,
): Promise<ShellExitCode> {
  return changeCib(shell, (cib) => {
    const entry = findNodeElement(cib, name);
    if (entry === undefined) return fail(`there is no node ${name}`);
    const setId = `nodes-${entry.attributes['id'] ?? name}-utilization`;
    return ok(
      replaceXmlElement(cib, entry, setNvPair(entry, 'utilization', setId, { name: key, value })),
    );
  });
}

async function show(shell: CrmShell, name: string | undefined): Promise<ShellExitCode> {
  const known = name === undefined ? ok('') : await resolveNodeName(shell, name);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { readClusterFromXml } = await import('@holdfast/crm-status');
  const offline = readClusterFromXml(read.value.cib, shell.io.now()).nodes.filter(
    ({ isOnline }) => !isOnline,
  );
  for (const node of cibSectionElements(read.value.cib, 'nodes')) {
    const { uname = '', id = '', type = 'member' } = node.attributes;
    if (name !== undefined && uname !== known.value) continue;
    const [, ...rest] = showNode(maskCibSecrets(node), { referenced: new Set() });
    const state = offline.some((each) => each.name === uname) ? '(offline)' : '';
    shell.io.out([`${uname}(${id}): ${type}${state}`, ...rest].join('\n\t').concat('\n'));
  }
  return SHELL_EXIT_OK;
}

async function statusXml(shell: CrmShell, typed: string | undefined): Promise<ShellExitCode> {
  const known = typed === undefined ? ok('') : await resolveNodeName(shell, typed);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const shown =
    typed === undefined
      ? firstChild(cibConfigurationElement(cib), 'nodes')
      : findNodeElement(cib, known.value);
  if (shown !== undefined) shell.io.out(formatXml(shown));
  return SHELL_EXIT_OK;
}

async function server(shell: CrmShell, typed: readonly string[]): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const missing = typed.find((name) => findCibNodeName(cib, name) === undefined);
  if (missing !== undefined) return reportShellError(shell, unknownNodeText(cib, missing), 105);
  const names = typed.length === 0 ? cibNodeNames(cib) : typed;
  for (const name of names) shell.io.out(`${findCibNodeName(cib, name) ?? name}\n`);
  return SHELL_EXIT_OK;
}
