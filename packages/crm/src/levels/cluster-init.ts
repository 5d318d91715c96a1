/** `cluster init`: how a host comes to its cluster. */
import type { ConfArbitrator } from '@holdfast/corosync-conf';
import { NODE_OPTIONS } from '../node-setup/options.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../shell/shell.ts';
import { defineShellCommand, type ShellInput } from './level.ts';

const STAGE = {
  name: 'STAGE',
  kind: ['qdevice'],
  isOptional: true,
  help: 'qdevice: gives the cluster that is there an arbitrator',
} as const;

const QDEVICE_OPTIONS = [
  {
    name: '--qnetd-hostname',
    value: { name: 'HOST', kind: 'address' },
    help: 'the host of the arbitrator',
  },
  {
    name: '--qdevice-port',
    value: { name: 'PORT', kind: { from: 1, to: 65_535 } },
    help: 'its port (5403)',
  },
  {
    name: '--qdevice-algo',
    value: { name: 'ALGORITHM', kind: ['ffsplit', 'lms'] },
    help: 'who gets its vote (ffsplit: one of two halves)',
  },
  {
    name: '--qdevice-tie-breaker',
    value: { name: 'WHO', kind: 'text' },
    help: 'of equal halves: lowest, highest or a nodeid (lowest)',
  },
  {
    name: '--qdevice-tls',
    value: { name: 'TLS', kind: ['on', 'off', 'required'] },
    help: 'whether the connection is encrypted (on: where the arbitrator can)',
  },
  {
    name: '--qdevice-heuristics',
    value: { name: 'COMMANDS', kind: 'text' },
    help: 'with whole paths, and ; between them: the half in which they pass is preferred',
  },
  {
    name: '--qdevice-heuristics-mode',
    value: { name: 'MODE', kind: ['sync', 'on', 'off'] },
    help: 'when they are run (sync: at a new membership; on: also every 30 s)',
  },
] as const;

type QdeviceInput = ShellInput<readonly [], typeof QDEVICE_OPTIONS>;

function arbitratorOptions(input: QdeviceInput): Omit<ConfArbitrator, 'host'> {
  return {
    port: input.qdevicePort,
    algorithm: input.qdeviceAlgo,
    tls: input.qdeviceTls,
    tieBreaker: input.qdeviceTieBreaker,
    heuristics: input.qdeviceHeuristics,
    heuristicsMode: input.qdeviceHeuristicsMode,
  };
}

function refuseWithoutHost(shell: CrmShell, command: string): ShellExitCode {
  const text = `${command}: name the host of the arbitrator: --qnetd-hostname HOST`;
  return reportShellError(shell, text, SHELL_EXIT_USAGE);
}

async function initQdevice(shell: CrmShell, input: QdeviceInput): Promise<ShellExitCode> {
  if (input.qnetdHostname === undefined) return refuseWithoutHost(shell, 'init qdevice');
  const { setUpArbitrator } = await import('../cluster-tools/arbitrator.ts');
  return setUpArbitrator(shell, { host: input.qnetdHostname, ...arbitratorOptions(input) });
}

export const clusterInitCommand = defineShellCommand({
  names: 'init',
  help: 'Makes this host the first node of a new cluster, or takes over that of a Pacemaker.',
  details: `Asks what it cannot see by itself; each question has an option, and without a terminal nothing is asked. Then it makes the key that seals the cluster's datagrams, writes corosync.conf, starts the daemon and adds the fence device of this host. The next host joins with: crm cluster join.

A setup that was interrupted goes on when it is repeated. --undo takes it back as long as this node is alone in its cluster; files that were there before come back.

--from-pacemaker reads the corosync.conf and the CIB of a Pacemaker on this host, says what will be different, and shows what both would do with them. Once Pacemaker is stopped on every node it switches this host over: configuration, CIB, key, what starts at boot. With --dry-run it only tells, also while Pacemaker runs.

With --qnetd-hostname the cluster begins with an arbitrator (docs/arbiter.md); with --fence watchdog as well, two nodes need no power switch. qdevice gives a running cluster one, or changes its settings: each node must reach it, and gets a certificate from it; then corosync.conf is changed on all nodes and reloaded.

--back-to-pacemaker takes all of that back. What was changed in the CIB since is written into Pacemaker's, or left, as --changes says.`,
  arguments: [STAGE],
  options: [
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: 'name the cluster (default: ha- and eight random characters)',
    },
    ...NODE_OPTIONS,
    { name: '--force', help: 'replaces the files of another cluster, and keeps them beside it' },
    { name: '--undo', help: 'takes back what init or join has done on this host' },
    { name: '--from-pacemaker', help: 'takes over the cluster of a Pacemaker' },
    { name: '--dry-run', help: 'only tells what would be done' },
    { name: '--back-to-pacemaker', help: 'takes that back' },
    {
      name: '--changes',
      value: { name: 'WHAT', kind: ['keep', 'drop'] },
      help: 'what becomes of changes made since, on the way back',
    },
    ...QDEVICE_OPTIONS,
  ],
  run: async (shell, input) => {
    if (input.stage === 'qdevice') return initQdevice(shell, input);
    const { fromPacemaker, backToPacemaker, undo, dryRun } = input;
    if ([fromPacemaker, backToPacemaker, undo].filter(Boolean).length > 1) {
      const text = 'init: --undo, --from-pacemaker and --back-to-pacemaker exclude each other';
      return reportShellError(shell, text, SHELL_EXIT_USAGE);
    }
    if (fromPacemaker || backToPacemaker) {
      const { moveBackToPacemaker, moveInFromPacemaker } = await import('../moving-in/commands.ts');
      return fromPacemaker
        ? moveInFromPacemaker(shell, { isDryRun: dryRun })
        : moveBackToPacemaker(shell, input.changes);
    }
    if (dryRun || input.changes !== undefined) {
      const text =
        'init: --dry-run and --changes belong to --from-pacemaker and --back-to-pacemaker';
      return reportShellError(shell, text, SHELL_EXIT_USAGE);
    }
    const arbitrator = arbitratorOptions(input);
    const isAsked = Object.values(arbitrator).some((value) => value !== undefined);
    if (isAsked && input.qnetdHostname === undefined) return refuseWithoutHost(shell, 'init');
    const { setUpFirstNode, undoClusterInit } = await import('../node-setup/first-node.ts');
    return undo ? undoClusterInit(shell) : setUpFirstNode(shell, { ...input, arbitrator });
  },
});
