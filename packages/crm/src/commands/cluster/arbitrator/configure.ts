/** Implements `cluster init qdevice`, which configures an arbitrator on all nodes or on none. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { ARBITRATOR_CERTIFICATE_PATH } from '@holdfast/bootstrap';
import { type CorosyncConf, setConfArbitrator } from '@holdfast/corosync-conf';
import {
  type ClusterHost,
  type ClusterHostAccess,
  findClusterHosts,
  onClusterHosts,
} from '../../../host/cluster-hosts.ts';
import {
  corosyncConfWriteCommand,
  type OwnCorosyncConf,
  readOwnCorosyncConf,
  readStartableConf,
  reportUnstartableConf,
  SHELL_EXIT_NO_INPUT,
} from '../../../host/corosync-file.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { enrollWithArbitrator, type RequestedArbitrator } from './enroll.ts';
import { readSameConf, writeConfOnNodes } from '../../corosync/distribute.ts';
import { reportHostAnswers } from '../run-on-nodes.ts';
import type { ChangeReport } from '../../../core/change-report.ts';
import { arbitratorDifferences, isArbitratorInEffect } from './comparison.ts';

const REACH_MS_MAX = 10_000;

type ArbitratorRequest = {
  readonly arbitrator: RequestedArbitrator;
  readonly isDryRun: boolean;
  /** Whether to get a new certificate even if nothing differs. */
  readonly isForced: boolean;
};

type ArbitratorPlan = ArbitratorRequest & {
  readonly hosts: readonly ClusterHost[];
  readonly own: OwnCorosyncConf;
  readonly next: OwnCorosyncConf;
};

export async function setUpArbitrator(
  shell: CrmShell,
  request: ArbitratorRequest,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const { arbitrator, isForced } = request;
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return reportShellError(shell, own.fault, SHELL_EXIT_NO_INPUT);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const text = setConfArbitrator(own.value.text, arbitrator);
  if (!text.ok) return reportShellError(shell, text.fault);
  const changed = { path: own.value.path, text: text.value };
  const conf = await readStartableConf(shell, changed);
  if (!conf.ok) return reportUnstartableConf(shell, conf.fault);
  const differences = arbitratorDifferences(own.value, arbitrator);
  if (differences.ok) report.differs(differences.value);
  const absence = await absenceOf(shell, hosts.value);
  if (absence !== undefined) return reportShellError(shell, absence);
  const ready = await onClusterHosts(shell, hosts.value, async (access, { isLocal }) => {
    // An interrupted earlier run may have left some nodes with the old file and others with the new one.
    const becomesSame = (there: string): boolean => {
      const next = setConfArbitrator(there, arbitrator);
      return next.ok && next.value === text.value;
    };
    const same = isLocal ? ok('') : await readSameConf(access, own.value, becomesSame);
    return same.ok ? checkHostForArbitrator(access, conf.value) : same;
  });
  const unready = ready.filter(({ answer }) => !answer.ok);
  if (unready.length > 0) {
    reportHostAnswers(shell, unready, '');
    return reportShellError(shell, 'nothing was changed');
  }
  const isSame = !isForced && text.value === own.value.text;
  if (isSame && (await isArbitratorInEffect(shell, hosts.value, own.value))) {
    shell.io.out(`All nodes already use the arbitrator ${arbitrator.host}.\n`);
    return SHELL_EXIT_OK;
  }
  const next = { ...changed, conf: conf.value };
  return applyArbitrator(shell, { ...request, hosts: hosts.value, own: own.value, next }, report);
}

async function applyArbitrator(
  shell: CrmShell,
  { arbitrator, isDryRun, hosts, own, next }: ArbitratorPlan,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const hasArbitrator = status.ok && status.value.quorum.device !== null;
  const pem = await enrollWithArbitrator(shell, next.conf, {
    ...arbitrator,
    renameAdvice: hasArbitrator ? undefined : 'rename this cluster first (crm cluster rename NAME)',
    isDryRun,
  });
  if (!pem.ok) return reportShellError(shell, `nothing was changed: ${pem.fault}`);
  report.changed();
  if (isDryRun) {
    shell.io.out(`The arbitrator ${arbitrator.host} would be configured on all nodes.\n`);
    return SHELL_EXIT_OK;
  }
  const given = await shareCertificate(shell, hosts, pem.value);
  if (given !== SHELL_EXIT_OK) return given;
  const written = await corosyncConfWriteCommand(shell, own, next.text, '');
  if (written !== SHELL_EXIT_OK) return written;
  const shared = await writeConfOnNodes(shell, hosts, next, '');
  return shared === SHELL_EXIT_OK ? takeOver(shell, arbitrator.host) : shared;
}

/** Returns an error that names the absent nodes, or undefined if all nodes are members. */
async function absenceOf(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
): Promise<string | undefined> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return status.fault.message;
  const { members } = status.value.ring;
  const absent = hosts.filter(({ name }) => !members.some((each) => sameNodeName(each, name)));
  if (absent.length === 0) return undefined;
  const names = absent.map(({ name }) => name).join(' and ');
  return `start ${names} first: the other nodes would lose quorum until the arbitrator responds`;
}

/** Checks that a host can reach the configured arbitrator and has the programs that the heuristics run. */
export async function checkHostForArbitrator(
  access: Pick<ClusterHostAccess, 'run'>,
  { quorum }: CorosyncConf,
): Promise<Result<undefined, string>> {
  const { net, heuristics } = quorum.device ?? {};
  if (net?.host === undefined) return ok(undefined);
  const succeeds = async (...words: readonly string[]): Promise<boolean> => {
    const ran = await access.run(words, { timeoutMs: REACH_MS_MAX });
    return ran.ok && ran.value.code === 0;
  };
  const { host, port } = net;
  if (!(await succeeds('bash', '-c', 'exec 3<>"/dev/tcp/$1/$2"', 'bash', host, String(port))))
    return fail(
      `cannot connect to ${host}, port ${port}; run "systemctl enable --now holdfast-arbiter" there, and check its firewall`,
    );
  for (const { words } of heuristics?.commands ?? []) {
    const [program = ''] = words;
    if (!(await succeeds('sh', '-c', '[ -f "$1" ] && [ -x "$1" ]', 'sh', program)))
      return fail(
        `heuristics program ${program} is missing or not executable; install it or specify another`,
      );
  }
  return ok(undefined);
}

async function shareCertificate(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  text: string | undefined,
): Promise<ShellExitCode> {
  if (text === undefined) return SHELL_EXIT_OK;
  const path = join(shell.options.root, ARBITRATOR_CERTIFICATE_PATH);
  const answers = await onClusterHosts(shell, hosts, (access) =>
    access.writeFile(path, text, 0o600),
  );
  return reportHostAnswers(shell, answers, `wrote ${path}`);
}

async function takeOver(shell: CrmShell, host: string): Promise<ShellExitCode> {
  const { user } = shell.options;
  const answer = await callDaemonFromShell(shell, 'corosync.reload', { dry: false, user });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const trouble = await connectionTrouble(shell);
  if (trouble !== undefined)
    printShellWarning(shell, `the arbitrator ${host} does not vote yet: ${trouble}`);
  shell.io.out(
    `All nodes now use the arbitrator ${host}; check its vote with crm corosync status qdevice.\n`,
  );
  return SHELL_EXIT_OK;
}

/** Waits briefly for this node's first attempt, which shows, for example, whether the server offers TLS. */
async function connectionTrouble(shell: CrmShell): Promise<string | undefined> {
  for (let waitedMs = 0; waitedMs < 3000; waitedMs += 100) {
    const state = await callDaemonFromShell(shell, 'quorum.device', {});
    const device = state.ok ? state.value.device : null;
    if (device === null || device.isConnected) return undefined;
    if (device.trouble !== null) return device.trouble;
    await sleep(100);
  }
  return undefined;
}
