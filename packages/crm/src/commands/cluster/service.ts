/** Defines `cluster start`, `stop`, `restart`, `enable` and `disable`, which control the daemon. */
import type { Methods } from '@holdfast/ipc';
import { cancelRestartTimer } from '../../host/restart-timer.ts';
import {
  setDaemonAtBoot,
  startDaemonOfHost,
  awaitDaemonEnd,
  awaitFirstMeeting,
  daemonOutside,
} from '../../host/service.ts';
import { readSetupRecord } from './setup/record.ts';
import {
  askConfirmation,
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { defineShellCommand, type ShellCommand } from '../../core/level.ts';
import { printResumptionNote, warnOfDeparture } from '../node/departure.ts';
import type { ServiceAction } from './service-on-nodes.ts';
import { watchStopFromShell } from './stop-progress.ts';

type ServiceCommand = {
  readonly action: ServiceAction;
  readonly help: string;
  readonly details?: string;
  readonly runLocally: (shell: CrmShell) => Promise<ShellExitCode>;
};

export const LOCAL_STEPS = {
  start,
  stop,
  enable: (shell: CrmShell): Promise<ShellExitCode> => atBoot(shell, true),
  disable: (shell: CrmShell): Promise<ShellExitCode> => atBoot(shell, false),
};

const COMMANDS: readonly ServiceCommand[] = [
  { action: 'start', help: 'Start the daemon on this node.', runLocally: start },
  {
    action: 'stop',
    help: 'Stop all resources on this node and leave the cluster.',
    details: `Resources are moved to other nodes first. A warning comes beforehand if the cluster would lose quorum or a service has nowhere to go. The command reports what it is waiting for and returns when this node has left. Ctrl-C stops waiting but does not cancel the shutdown. On a terminal, the command asks for confirmation unless crm is run with --force.`,
    runLocally: (shell) => confirmAndStop(shell, 'stop'),
  },
  {
    action: 'restart',
    help: 'Stop all resources on this node, leave the cluster, and rejoin.',
    runLocally: async (shell) => (await confirmAndStop(shell, 'restart')) || start(shell),
  },
  {
    action: 'enable',
    help: 'Start the cluster on this node at boot.',
    runLocally: LOCAL_STEPS.enable,
  },
  {
    action: 'disable',
    help: 'Do not start the cluster on this node at boot; use crm cluster start instead.',
    runLocally: LOCAL_STEPS.disable,
  },
];

export const CLUSTER_SERVICE_COMMANDS: readonly ShellCommand[] = COMMANDS.map(
  ({ action, runLocally, ...texts }) =>
    defineShellCommand({
      names: action,
      ...texts,
      arguments: [
        {
          name: 'NODE',
          kind: 'node',
          isOptional: true,
          isRepeated: true,
          help: 'act on these nodes instead, over SSH',
        },
      ],
      options: [{ name: '--all', help: 'act on all nodes, over SSH' }],
      run: async (shell, { node, all }) => {
        if (all && node.length > 0)
          return reportShellError(shell, 'specify either --all or nodes', SHELL_EXIT_USAGE);
        if (!all && node.length === 0) return runLocally(shell);
        const { controlNodes } = await import('./service-on-nodes.ts');
        return controlNodes(shell, action, node, (step) => LOCAL_STEPS[step](shell));
      },
    }),
);

async function start(shell: CrmShell): Promise<ShellExitCode> {
  const { root } = shell.options;
  const node = root === '/' ? undefined : readSetupRecord(shell)?.node;
  const running = await startDaemonOfHost(shell, node);
  const started = running.ok ? await awaitFirstMeeting(shell, running.value) : running;
  if (!started.ok) return reportShellError(shell, started.fault);
  const { node: name, quorum } = started.value;
  const waiting =
    quorum.waitingFor.length === 0 ? '' : `; it is waiting for ${quorum.waitingFor.join(', ')}`;
  printShellInfo(shell, `holdfastd is running on ${name}${waiting}`);
  return SHELL_EXIT_OK;
}

async function confirmAndStop(shell: CrmShell, action: ServiceAction): Promise<ShellExitCode> {
  const cost = await warnOfDeparture(shell, { action: 'stop' });
  if (action === 'stop') printResumptionNote(shell, cost);
  if (
    shell.io.confirm !== undefined &&
    !(await askConfirmation(shell, 'Stop all resources on this node and leave the cluster?'))
  ) {
    return reportShellError(shell, 'nothing was stopped', SHELL_EXIT_UNSAFE);
  }
  return stop(shell);
}

async function stop(shell: CrmShell): Promise<ShellExitCode> {
  await cancelRestartTimer(shell.options.root);
  return stopLocalNode(shell);
}

/** Stops the node and reports what it is waiting for. The shutdown continues even if this command is interrupted. */
export async function stopLocalNode(
  shell: CrmShell,
  shutdown?: Methods['cluster.stop']['params']['shutdown'],
): Promise<ShellExitCode> {
  const { pid } = daemonOutside(shell) ?? {};
  if (pid !== undefined) return stopOutside(shell, pid);
  const stopped = callDaemonFromShell(shell, 'cluster.stop', {
    user: shell.options.user,
    ...(shutdown && { shutdown }),
  });
  const answer = await watchStopFromShell(shell, stopped, shutdown !== undefined);
  if (answer === 'interrupted') {
    printShellInfo(
      shell,
      'the shutdown is still in progress; run crm cluster stop again to see what it is waiting for',
    );
    return SHELL_EXIT_INTERRUPTED;
  }
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const ended = await awaitDaemonEnd(shell);
  if (!ended.ok) return reportShellError(shell, ended.fault);
  printShellInfo(shell, answer.value.outcome);
  const { active = [] } = answer.value;
  if (active.length === 0) return SHELL_EXIT_OK;
  return reportShellError(shell, `not known to have stopped: ${active.join(', ')}`);
}

async function stopOutside(shell: CrmShell, pid: number): Promise<ShellExitCode> {
  process.kill(pid);
  const ended = await awaitDaemonEnd(shell);
  if (!ended.ok) return reportShellError(shell, ended.fault);
  printShellInfo(shell, 'holdfastd had stayed out of the cluster, and has stopped');
  return SHELL_EXIT_OK;
}

async function atBoot(shell: CrmShell, isStarted: boolean): Promise<ShellExitCode> {
  const done = await setDaemonAtBoot(shell.options.root, isStarted);
  if (!done.ok) return reportShellError(shell, done.fault);
  printShellInfo(
    shell,
    isStarted
      ? 'this node will join its cluster at boot'
      : 'this node will not join its cluster at boot',
  );
  return SHELL_EXIT_OK;
}
