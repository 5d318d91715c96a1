/** Defines `cluster init`, which sets up a cluster on this host. */
import type { RequestedArbitrator } from '../arbitrator/enroll.ts';
import {
  CRMSH_INIT_OPTIONS,
  CRMSH_NODE_OPTIONS,
  translateCrmshOptions,
  withCrmshAlternatives,
  withSetupShell,
} from './crmsh-options.ts';
import { NODE_OPTIONS } from './options.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { defineShellCommand, JSON_OPTION, type ShellInput } from '../../../core/level.ts';
import {
  type ChangeReport,
  DRY_RUN_OPTION,
  withChangeReport,
  withoutGlobalJson,
} from '../../../core/change-report.ts';

const STAGE = {
  name: 'STAGE',
  kind: ['qdevice', 'watchdog', 'fence'],
  isOptional: true,
  help: 'qdevice: add an arbitrator to an existing cluster; watchdog: also add the watchdog as its last fencing level; fence: add the fence device of this node to a cluster without fencing',
} as const;

const QDEVICE_OPTIONS = [
  {
    name: '--qnetd-hostname',
    value: { name: 'HOST', kind: 'address' },
    help: 'host name or address of the arbitrator; USER@HOST logs in there as a user with sudo',
  },
  {
    name: '--qdevice-port',
    value: { name: 'PORT', kind: { from: 1, to: 65_535 } },
    help: 'port of the arbitrator (default: 5403)',
  },
  {
    name: '--qdevice-algo',
    value: { name: 'ALGORITHM', kind: ['ffsplit', 'lms'] },
    help: 'algorithm that decides which partition gets the vote (default: ffsplit)',
  },
  {
    name: '--qdevice-tie-breaker',
    value: { name: 'WHO', kind: 'text' },
    help: 'winner of an even split: lowest, highest or a nodeid (default: lowest)',
  },
  {
    name: '--qdevice-tls',
    value: { name: 'TLS', kind: ['on', 'off', 'required'] },
    help: 'encrypt the connection; on also accepts an arbitrator without TLS (default: required)',
  },
  {
    name: '--qdevice-heuristics',
    value: { name: 'COMMANDS', kind: 'text' },
    help: 'semicolon-separated commands with full paths; the arbitrator prefers a partition in which they succeed',
  },
  {
    name: '--qdevice-heuristics-mode',
    value: { name: 'MODE', kind: ['sync', 'on', 'off'] },
    help: 'when to run the heuristics (sync: at each membership change; on: also every 30 s)',
  },
] as const;

function arbitratorOptions(input: InitInput): Omit<RequestedArbitrator, 'host'> {
  return {
    user: input.qnetdUser,
    port: input.qdevicePort,
    algorithm: input.qdeviceAlgo,
    tls: input.qdeviceTls,
    tieBreaker: input.qdeviceTieBreaker,
    heuristics: input.qdeviceHeuristics,
    heuristicsMode: input.qdeviceHeuristicsMode,
  };
}

function refuseWithoutHost(shell: CrmShell, command: string): ShellExitCode {
  const text = `${command}: specify the arbitrator's host with --qnetd-hostname HOST`;
  return reportShellError(shell, text, SHELL_EXIT_USAGE);
}

async function initQdevice(
  shell: CrmShell,
  input: InitInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  if (input.qnetdHostname === undefined) return refuseWithoutHost(shell, 'init qdevice');
  const { setUpArbitrator } = await import('../arbitrator/configure.ts');
  const arbitrator = { host: input.qnetdHostname, ...arbitratorOptions(input) };
  return setUpArbitrator(
    shell,
    { arbitrator, isDryRun: input.dryRun, isForced: input.force },
    report,
  );
}

const INIT_OPTIONS = [
  {
    name: '--name',
    short: '-n',
    value: { name: 'NAME', kind: 'text' },
    help: 'name the cluster (default: ha- and eight random characters)',
  },
  ...NODE_OPTIONS,
  {
    name: '--force',
    help: 'replace files from another cluster, keeping backups next to them; for qdevice, get a new certificate',
  },
  { name: '--undo', help: 'roll back what init or join did on this host' },
  { name: '--from-pacemaker', help: 'migrate a Pacemaker cluster to Holdfast' },
  DRY_RUN_OPTION,
  JSON_OPTION,
  { name: '--back-to-pacemaker', help: 'revert the migration from Pacemaker' },
  {
    name: '--changes',
    value: { name: 'WHAT', kind: ['keep', 'drop'] },
    help: 'whether --back-to-pacemaker keeps the changes made since the migration',
  },
  ...QDEVICE_OPTIONS,
  ...CRMSH_NODE_OPTIONS,
  ...CRMSH_INIT_OPTIONS,
] as const;

type InitInput = ShellInput<readonly [typeof STAGE], typeof INIT_OPTIONS> & {
  readonly qnetdUser?: string | undefined;
};

async function withArbitratorUser(input: InitInput): Promise<InitInput> {
  if (input.qnetdHostname === undefined) return input;
  const { parseArbitratorLogin } = await import('@holdfast/bootstrap');
  const { host, user } = parseArbitratorLogin(input.qnetdHostname);
  return { ...input, qnetdHostname: host, qnetdUser: user };
}

async function initWatchdog(
  shell: CrmShell,
  input: InitInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const { qnetdHostname: host, watchdog: device, dryRun: isDryRun } = input;
  const options = arbitratorOptions(input);
  if (host === undefined && Object.values(options).some((value) => value !== undefined))
    return refuseWithoutHost(shell, 'init watchdog');
  if (input.undo) {
    const text = 'init watchdog: --undo does not apply; see docs/operate/watchdog.md for the steps';
    return reportShellError(shell, text, SHELL_EXIT_USAGE);
  }
  const { setUpWatchdogLevel } = await import('../watchdog/configure.ts');
  const arbitrator = host === undefined ? undefined : { host, ...options };
  return setUpWatchdogLevel(shell, { arbitrator, device, isDryRun }, report);
}

async function runInit(
  shell: CrmShell,
  given: InitInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const input = await withArbitratorUser(given);
  if (input.stage === 'qdevice') return initQdevice(shell, input, report);
  if (input.stage === 'watchdog') return initWatchdog(shell, input, report);
  if (input.stage === 'fence')
    return (await import('./fence/add.ts')).addFenceDevice(shell, input, report);
  const { fromPacemaker, backToPacemaker, undo, dryRun } = input;
  if ([fromPacemaker, backToPacemaker, undo].filter(Boolean).length > 1) {
    const text = 'init: --undo, --from-pacemaker and --back-to-pacemaker are mutually exclusive';
    return reportShellError(shell, text, SHELL_EXIT_USAGE);
  }
  if (dryRun && (undo || backToPacemaker)) {
    const text = 'init: --undo and --back-to-pacemaker have no --dry-run; nothing was changed';
    return reportShellError(shell, text, SHELL_EXIT_USAGE);
  }
  if (fromPacemaker || backToPacemaker) return migrate(shell, input, report);
  if (input.changes !== undefined) {
    const text = 'init: --changes applies only to --back-to-pacemaker';
    return reportShellError(shell, text, SHELL_EXIT_USAGE);
  }
  return createCluster(shell, input, report);
}

async function migrate(
  shell: CrmShell,
  input: InitInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const { moveBackToPacemaker, moveInFromPacemaker } = await import('../migration/commands.ts');
  const code = input.fromPacemaker
    ? await moveInFromPacemaker(shell, { isDryRun: input.dryRun, watchdog: input.watchdog })
    : await moveBackToPacemaker(shell, input.changes);
  if (code === SHELL_EXIT_OK) report.changed();
  return code;
}

async function createCluster(
  shell: CrmShell,
  input: InitInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const arbitrator = arbitratorOptions(input);
  const isAsked = Object.values(arbitrator).some((value) => value !== undefined);
  if (isAsked && input.qnetdHostname === undefined) return refuseWithoutHost(shell, 'init');
  if (input.undo) return (await import('./undo.ts')).undoClusterInit(shell, report);
  const { setUpFirstNode } = await import('./first-node.ts');
  const own = translateCrmshOptions(input, (await import('./host.ts')).hostAddresses());
  if (!own.ok) return reportShellError(shell, `init: ${own.fault}`, SHELL_EXIT_USAGE);
  return setUpFirstNode(shell, { ...input, ...own.value, arbitrator }, report);
}

export const clusterInitCommand = withCrmshAlternatives(
  defineShellCommand({
    names: 'init',
    help: 'Create a new cluster with this host as its first node, or migrate a Pacemaker cluster.',
    details: `Prompts for any setting that it cannot detect. Each prompt has a matching option, and there are no prompts without a terminal. It then generates the key that encrypts cluster traffic, writes corosync.conf, starts the daemon and adds this host's fence device. Add the next host with: crm cluster join.
On a member, the command changes nothing, and shows the options that differ (docs/operate/automation.md). To resume an interrupted setup, run the command again. --undo rolls the setup back and restores any replaced files, as long as this is the only node in the cluster.
--from-pacemaker reads the corosync.conf and CIB of a Pacemaker installation on this host, reports what will change, and compares what Pacemaker and Holdfast would do with them. Once Pacemaker is stopped on every node, it migrates this host's configuration, CIB, key and boot-time services. With --dry-run it only prints the report, which also works while Pacemaker is running.
With --qnetd-hostname, the cluster is created with an arbitrator (docs/operate/arbiter.md). If you also use --fence watchdog, two nodes need no power fencing. The qdevice stage adds an arbitrator to a running cluster or changes its settings. Every node must be able to reach the arbitrator and receives a certificate from it, and corosync.conf is then updated on all nodes and reloaded.
The watchdog stage lets a running cluster recover when a node loses power together with its BMC, smart plug or hypervisor. It adds the arbitrator that two nodes need, arms the watchdog of every node, and makes it the last fencing level. No service is interrupted. With --dry-run it only checks the watchdogs and the fencing configuration.
With --fence none, the cluster runs only hot standbys (docs/guide/keepalived.md). The fence stage, run on each node with the --fence options, adds the devices later, and enables fencing when every node has one that responds.
--back-to-pacemaker reverts the migration. --changes determines whether CIB changes made since then are written to Pacemaker's CIB or dropped.`,
    arguments: [STAGE],
    options: INIT_OPTIONS,
    run: (shell, input) =>
      withChangeReport(shell, input, (reporting, report) =>
        withSetupShell(reporting, input, (own) =>
          runInit(own, withoutGlobalJson(shell, input), report),
        ),
      ),
  }),
);
