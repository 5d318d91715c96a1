/** The `cluster` commands that act on all nodes. Their implementations are loaded on demand. */
import { defineShellCommand, JSON_OPTION, type ShellCommand } from '../../core/level.ts';
import { reportShellError, SHELL_EXIT_USAGE } from '../../core/shell.ts';

const NODES = { name: 'NODE', kind: 'node', isOptional: true, isRepeated: true } as const;
const CHECKSUM = {
  name: '--checksum',
  help: "print each node's SHA-256 digest instead of the differences",
} as const;

export const CLUSTER_TOOL_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'health',
    help: 'Check the cluster for hidden problems and suggest fixes.',
    details: `Compares the versions, corosync.conf, keys and clocks of all nodes, and checks links, disks, fencing tests and the services that systemd starts at boot. The exit code is 0 if there are no errors or warnings, and 1 otherwise.`,
    options: [
      JSON_OPTION,
      { name: '--local', help: 'check only this node' },
      { name: '--all', help: 'list every note, instead of one for each kind' },
    ],
    run: async (shell, { json, local, all }) =>
      (await import('./health/command.ts')).checkClusterHealth(shell, {
        isJson: json,
        isLocal: local,
        listsAll: all,
      }),
  }),
  defineShellCommand({
    names: 'run',
    help: 'Run a shell command on all nodes, or on the given nodes.',
    arguments: [
      { name: 'COMMAND', kind: 'text', help: 'a quoted command line, run with sh' },
      NODES,
    ],
    run: async (shell, { command, node }) =>
      (await import('./run-on-nodes.ts')).runOnCluster(shell, command, node),
  }),
  defineShellCommand({
    names: 'copy',
    help: 'Copy a local file, link or directory to the same path on the other nodes.',
    arguments: [{ name: 'FILE', kind: 'file' }, NODES],
    run: async (shell, { file, node }) =>
      (await import('./run-on-nodes.ts')).copyToCluster(shell, file, node),
  }),
  defineShellCommand({
    names: 'diff',
    help: 'Show how a file differs on the other nodes.',
    arguments: [{ name: 'FILE', kind: 'file' }, NODES],
    options: [CHECKSUM],
    run: async (shell, { file, node, checksum }) =>
      (await import('./run-on-nodes.ts')).diffOnCluster(shell, file, node, checksum),
  }),
  defineShellCommand({
    names: 'remove',
    help: 'Stop another node and permanently remove it from the cluster.',
    details: `The node's resources are moved away first. The node is then removed from corosync.conf on all nodes, from the ring and from the CIB, and its key, watchdog configuration and copy of the CIB are deleted. The command is refused if the remaining cluster would be unsafe (for example, two nodes without fencing), or if the node is unreachable and not confirmed off.`,
    arguments: [{ name: 'NODE', kind: 'node', isOptional: true }],
    options: [
      {
        name: '--cluster-node',
        short: '-c',
        value: { name: 'NODE', kind: 'node' },
        help: "crmsh's way to name the node",
      },
      { name: '--yes', short: '-y', help: 'do not ask for confirmation; the safety checks remain' },
    ],
    run: async (shell, { node, clusterNode, yes }) => {
      const name = node ?? clusterNode;
      if (name === undefined || (clusterNode ?? name) !== name)
        return reportShellError(shell, 'remove: specify exactly one node', SHELL_EXIT_USAGE);
      return (await import('./remove-node.ts')).removeNodeFromCluster(shell, name, yes);
    },
  }),
  defineShellCommand({
    names: 'rename',
    help: 'Rename the cluster. The name is changed on all nodes or on none.',
    arguments: [{ name: 'NAME', kind: 'text' }],
    run: async (shell, { name }) =>
      (await import('../corosync/distribute.ts')).renameCluster(shell, name),
  }),
  defineShellCommand({
    names: 'encrypt',
    help: 'Encrypt the traffic of a running cluster, without stopping its services.',
    details: `The command copies this node's key, or a new one, to the other nodes and sets secauth: on. It then restarts all daemons together in maintenance mode, so nothing fails over for some seconds. It needs all nodes online, and SSH access to them.`,
    run: async (shell) => (await import('./encrypt.ts')).encryptCluster(shell),
  }),
  defineShellCommand({
    names: 'wait_for_startup',
    help: 'Wait until this node has joined its cluster.',
    arguments: [
      {
        name: 'TIME',
        kind: 'duration',
        isOptional: true,
        help: 'maximum time to wait; default 10s',
      },
    ],
    run: async (shell, { time = 10_000 }) =>
      (await import('./wait-for-startup.ts')).waitForStartup(shell, time),
  }),
];

/** The `corosync` commands that manage corosync.conf on all nodes and show the ring's log. */
export const COROSYNC_TOOL_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'diff',
    help: 'Show how corosync.conf differs on the other nodes.',
    arguments: [NODES],
    options: [CHECKSUM],
    run: async (shell, { node, checksum }) =>
      (await import('../corosync/distribute.ts')).diffCorosyncConf(shell, node, checksum),
  }),
  defineShellCommand({
    names: 'push',
    help: "Copy this node's corosync.conf to the other nodes.",
    arguments: [NODES],
    run: async (shell, { node }) =>
      (await import('../corosync/distribute.ts')).pushCorosyncConf(shell, node),
  }),
  defineShellCommand({
    names: 'pull',
    help: "Copy another node's corosync.conf to this node.",
    arguments: [{ name: 'NODE', kind: 'node' }],
    run: async (shell, { node }) =>
      (await import('../corosync/distribute.ts')).pullCorosyncConf(shell, node),
  }),
  defineShellCommand({
    names: 'log',
    help: "Show the ring-related entries in this node's log.",
    arguments: [
      { name: 'LINES', kind: 'number', isOptional: true, help: 'number of recent lines to show' },
    ],
    run: async (shell, { lines }) => (await import('../corosync/log.ts')).showRingLog(shell, lines),
  }),
];
