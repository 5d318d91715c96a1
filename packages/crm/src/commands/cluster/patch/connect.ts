/** Gives the runner both nodes through the daemons, so that a patch needs no SSH. */
import { fail, ok } from '@holdfast/base';
import type { RpcFault } from '@holdfast/ipc';
import { withRemoteFiles } from '@holdfast/remote';
import { findHostObstacle, type NodePair, type RecipeNode } from '../../../change/nodes.ts';
import { daemonFailure, type Outcome } from '../../../change/plan.ts';
import { exitCodeOf } from '../../../change/run.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { type ClusterHost, findClusterHosts, THIS_HOST } from '../../../host/cluster-hosts.ts';
import { runProgramOnMember } from '../../../host/member-command.ts';

export async function withPatchNodes(
  shell: CrmShell,
  act: (nodes: NodePair) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const obstacle = findHostObstacle(shell);
  if (obstacle !== undefined) return reportShellError(shell, obstacle, SHELL_EXIT_USAGE);
  const nodes = await findPair(shell);
  return nodes.ok ? act(nodes.value) : exitCodeOf(shell, nodes);
}

async function findPair(shell: CrmShell): Promise<Outcome<NodePair>> {
  const possible = await callDaemonFromShell(shell, 'patch.verify', {});
  if (!possible.ok) return patchFailure(possible.fault);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const [one, other] = hosts.value.map((host) => withAccess(shell, host));
  return one === undefined || other === undefined || hosts.value.length > 2
    ? fail('corosync.conf does not list the two nodes of the running cluster; see crm status')
    : ok([one, other]);
}

function withAccess(shell: CrmShell, host: ClusterHost): RecipeNode {
  const remote = withRemoteFiles(host.name, (program, { input = '' } = {}) =>
    runProgramOnMember(shell, host.name, program, Buffer.from(input)),
  );
  return { ...host, access: host.isLocal ? THIS_HOST : { ...THIS_HOST, ...remote } };
}

export function patchFailure(fault: RpcFault): Outcome<never> {
  return fault.code === 'unknown-method'
    ? fail(
        'the running daemon is too old for crm cluster patch; to start the installed version, run systemctl restart holdfast on one node at a time',
      )
    : daemonFailure(fault);
}
