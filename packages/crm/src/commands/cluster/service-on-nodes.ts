/** Implements `cluster start`, `stop`, `restart`, `enable` and `disable` with `--all` or a list of nodes. */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { waitsForAllNodes } from '@holdfast/corosync-conf';
import { failuresOnRecord, waitForIdleCluster } from '../../core/cib/wait.ts';
import {
  askConfirmation,
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAnswer,
  crmOnHost,
  findClusterHosts,
  onClusterHosts,
} from '../../host/cluster-hosts.ts';
import { readOwnCorosyncConf } from '../../host/corosync-file.ts';
import { FORECAST_SHOWN, printResumptionNote, warnOfDeparture } from '../node/departure.ts';

export type ServiceAction = 'start' | 'stop' | 'restart' | 'enable' | 'disable';
type Step = Exclude<ServiceAction, 'restart'>;
/** Performs a step on the local node without asking for confirmation. */
type LocalStep = (step: Step) => Promise<ShellExitCode>;

/** Timeout for stopping a node, which includes moving its resources away. */
export const NODE_STOP_MS_MAX = 30 * 60_000;
const EXIT_NO_DAEMON = 102;

/** Performs the action on the named nodes in parallel, or on all nodes if `names` is empty. */
export async function controlNodes(
  shell: CrmShell,
  action: ServiceAction,
  names: readonly string[],
  onThisNode: LocalStep,
): Promise<ShellExitCode> {
  const found = await findClusterHosts(shell, names);
  if (!found.ok) return reportShellError(shell, found.fault);
  const hosts = found.value;
  const isStop = action === 'stop' || action === 'restart';
  const nodes = hosts.map(({ name }) => name);
  const cost = isStop ? await warnOfDeparture(shell, { nodes, action: 'stop' }) : undefined;
  if (action === 'stop') printResumptionNote(shell, cost);
  const prefix = cost === undefined ? [] : ['env', `${FORECAST_SHOWN}=1`];
  const perform = (step: Step) => performStep(shell, step, { hosts, prefix }, onThisNode);
  if (action.endsWith('start') && !(await acceptsStartupFencing(shell, hosts)))
    return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
  if (!isStop) return perform(action);
  const ready = await prepareStop(shell, hosts);
  if (ready !== SHELL_EXIT_OK) return ready;
  const stopped = await perform('stop');
  return action === 'restart' && stopped === SHELL_EXIT_OK ? perform('start') : stopped;
}

/** Warns if the first nodes to start may fence the others. On a terminal, the user can cancel. */
async function acceptsStartupFencing(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
): Promise<boolean> {
  const read = await readOwnCorosyncConf(shell);
  if (!read.ok || hosts.length < Math.max(2, read.value.conf.nodes.length)) return true;
  if (waitsForAllNodes(read.value.conf)) return true;
  printShellWarning(
    shell,
    'the first nodes to gain quorum will fence a node that starts later; to prevent this, set quorum.wait_for_all to 1',
  );
  return shell.io.confirm === undefined || askConfirmation(shell, 'Continue?');
}

/** Asks for confirmation, and makes sure that no node is stopped unless all of them can be reached. */
async function prepareStop(shell: CrmShell, hosts: readonly ClusterHost[]): Promise<ShellExitCode> {
  const question = `Stop all resources and the daemon on ${hosts.map(({ name }) => name).join(', ')}?`;
  if (shell.io.confirm !== undefined && !(await askConfirmation(shell, question)))
    return reportShellError(shell, 'nothing was stopped', SHELL_EXIT_UNSAFE);
  const reached = await onClusterHosts(shell, hosts, () => Promise.resolve(ok('')));
  if (report(shell, reached) !== SHELL_EXIT_OK)
    return reportShellError(shell, 'nothing was stopped; name only the nodes that can be reached');
  return hosts.length > 1 ? stopResourcesFirst(shell, hosts) : SHELL_EXIT_OK;
}

/**
 * Puts the nodes in standby until they leave. Otherwise, the idle nodes would leave at once, and a node that is still
 * stopping its resources could lose quorum and be reset by its watchdog.
 */
async function stopResourcesFirst(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return SHELL_EXIT_OK;
  const nodes = status.value.ring.members.filter((member) =>
    hosts.some(({ name }) => sameNodeName(name, member)),
  );
  const known = await failuresOnRecord(shell);
  const standby = { name: 'standby', value: 'on', lifetime: 'reboot' } as const;
  const { user } = shell.options;
  const answers = await Promise.all(
    nodes.map((node) => callDaemonFromShell(shell, 'node.attribute', { ...standby, node, user })),
  );
  printShellInfo(
    shell,
    `stopping the resources on ${nodes.join(', ')}; if you interrupt this, end their standby with crm node online`,
  );
  for (const answer of answers)
    if (!answer.ok) return reportShellError(shell, answer.fault.message);
  if ((await waitForIdleCluster(shell, known)) === SHELL_EXIT_OK) return SHELL_EXIT_OK;
  return reportShellError(
    shell,
    'no daemon was stopped, and the nodes are in standby; fix the failure and repeat the command',
  );
}

export async function performStep(
  shell: CrmShell,
  step: Step,
  { hosts, prefix }: { readonly hosts: readonly ClusterHost[]; readonly prefix: readonly string[] },
  onThisNode: LocalStep,
): Promise<ShellExitCode> {
  const command = [
    ...prefix,
    ...crmOnHost(['--force', '--root', shell.options.root, 'cluster', step]),
  ];
  const local = async (): Promise<ShellExitCode> => {
    if (!hosts.some(({ isLocal }) => isLocal)) return SHELL_EXIT_OK;
    if (step !== 'stop') return onThisNode(step);
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    if (status.ok || status.fault.code !== 'unreachable') return onThisNode(step);
    printShellInfo(shell, 'holdfastd is not running on this node');
    return SHELL_EXIT_OK;
  };
  const others = hosts.filter(({ isLocal }) => !isLocal);
  const [own, answers] = await Promise.all([
    local(),
    onClusterHosts(shell, others, async (access): Promise<Result<string, string>> => {
      const end = await access.run(command, { timeoutMs: NODE_STOP_MS_MAX });
      if (!end.ok) return end;
      const { code, stdout, stderr } = end.value;
      const text = `${stdout.toString()}${stderr}`.replace(/^(INFO|ERROR): /gm, '').trim();
      if (step === 'stop' && code === EXIT_NO_DAEMON) return ok('holdfastd is not running');
      return code === 0 ? ok(text) : fail(text);
    }),
  ]);
  return report(shell, answers) || own;
}

function report(shell: CrmShell, answers: readonly ClusterHostAnswer<string>[]): ShellExitCode {
  let code = SHELL_EXIT_OK;
  for (const { host, answer } of answers) {
    if (!answer.ok) code = reportShellError(shell, `${host.name}: ${answer.fault}`);
    else if (answer.value !== '') printShellInfo(shell, `${host.name}: ${answer.value}`);
  }
  return code;
}
