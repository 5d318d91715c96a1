/** The `cluster` level: membership, votes, and starting and stopping nodes. */
import { quorumLines } from '@holdfast/crm-status';
import type { ClusterStatus } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import { clusterAdmitCommand } from './setup/join/admit-command.ts';
import { clusterInitCommand } from './setup/init-command.ts';
import { clusterInviteCommand } from './setup/join/invite-command.ts';
import { clusterJoinCommand } from './setup/join/command.ts';
import { clusterTrustCommand } from './setup/trust-command.ts';
import { CLUSTER_BACKUP_COMMANDS } from './backup/commands.ts';
import { changesCommand } from './changes.ts';
import { CLUSTER_RENUMBER_COMMANDS } from './renumber/commands.ts';
import { CLUSTER_SERVICE_COMMANDS } from './service.ts';
import { clusterPatchCommand } from './patch/command.ts';
import { clusterRehearseCommand } from './rehearsal/command.ts';
import { clusterShutdownCommand } from './shutdown.ts';
import { CLUSTER_TOOL_COMMANDS } from './all-node-commands.ts';
import { defineShellCommand, JSON_OPTION, type ShellLevel } from '../../core/level.ts';

export const clusterLevel: ShellLevel = {
  name: 'cluster',
  commands: [
    defineShellCommand({
      names: 'status',
      help: 'Show the cluster membership and quorum.',
      options: [JSON_OPTION],
      run: (shell, { json }) => showClusterStatus(shell, json),
    }),
    ...CLUSTER_SERVICE_COMMANDS,
    clusterShutdownCommand,
    clusterRehearseCommand,
    clusterPatchCommand,
    clusterInitCommand,
    ...CLUSTER_TOOL_COMMANDS,
    clusterJoinCommand,
    clusterInviteCommand,
    clusterTrustCommand,
    ...CLUSTER_BACKUP_COMMANDS,
    ...CLUSTER_RENUMBER_COMMANDS,
    changesCommand,
    clusterAdmitCommand,
    defineShellCommand({
      names: 'files',
      help: 'Serve the files of the resources to root on another node (internal use only).',
      options: [
        { name: '--record', help: 'record which files are equal on the nodes instead' },
        { name: '--roll-back', help: 'roll back an interrupted copy on this node instead' },
      ],
      run: async (shell, { record, rollBack }) => {
        const server = await import('./file-server.ts');
        if (rollBack) return server.rollBackFiles(shell);
        return record ? server.recordEqualFiles(shell) : server.serveFileRequests(shell);
      },
    }),
  ],
};

export async function showClusterStatus(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out(
    isJson ? `${JSON.stringify(answer.value, undefined, 2)}\n` : clusterText(answer.value),
  );
  return SHELL_EXIT_OK;
}

function clusterText(status: ClusterStatus): string {
  const { cluster: name, node, nodeId, dc, controller, warnings } = status;
  return joinShellLines([
    `Cluster:          ${name}`,
    `This node:        ${node} (${nodeId})`,
    `DC:               ${dc ?? 'none'} (${controller})`,
    ...ringLines(status),
    ...quorumLines(status),
    ...shutdownLines(status),
    ...warnings.map((warning) => `WARNING: ${warning}`),
  ]);
}

function shutdownLines({ lastShutdown }: ClusterStatus): readonly string[] {
  if (lastShutdown === undefined) return [];
  const { atMs, active } = lastShutdown;
  const result = active.length === 0 ? 'clean' : `incomplete: ${active.join(', ')}`;
  return [`Cluster shutdown: ${new Date(atMs).toISOString()}, ${result}`];
}

/** Returns the status lines for the ring's ID, state and members. */
export function ringLines({ ring }: ClusterStatus): readonly string[] {
  return [
    `Ring:             ${ring.id} ${ring.state}`,
    `Members:          ${ring.members.join(' ')}`,
  ];
}

export function joinShellLines(each: readonly string[]): string {
  return `${each.join('\n')}\n`;
}
