/** `crm cluster init`: turns a host into a one-node cluster. */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { fail, monotonicNow, ok, type Result, shellLine } from '@holdfast/base';
import {
  type FenceKind,
  fenceKindCaveat,
  fenceKindNamed,
  firstNodeConf,
  firstNodeQuestions,
  newNodeSteps,
  NO_ARBITRATOR,
  type SetupAnswers,
  type SetupRecord,
  type SetupStep,
  singleOutletRisks,
} from '@holdfast/bootstrap';
import { HOLDFAST_CONF_PATH, parseCorosyncConf } from '@holdfast/corosync-conf';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { catchHostFault } from '../../../host/system-errors.ts';
import { askSetupQuestions } from '../../../core/questions/questions.ts';
import { carryOutSetup, foreignSetupFiles } from './run-steps.ts';
import {
  interruptedSetupRecord,
  obstacleToSetup,
  readSetupConf,
  writeSetupRecord,
} from './record.ts';
import { configureFencing } from './fence/device.ts';
import { hypervisorDevices, missingHypervisorFiles } from './fence/hypervisor.ts';
import { testFenceLogins } from './fence/login.ts';
import type { RequestedArbitrator } from '../arbitrator/enroll.ts';
import { planFirstArbitrator, withArbitratorAnswer } from './first-arbitrator.ts';
import { checkSetupPreconditions, findNodeWatchdog, firewallHint, hostAddresses } from './host.ts';
import { awaitMembers } from './membership.ts';
import { givenSetupAnswers, reportSetupFaults, setupNodeName } from './options.ts';
import type { ChangeReport } from '../../../core/change-report.ts';
import {
  compareWithMember,
  refuseStoppedMember,
  type RepeatableSetupInput,
} from './repeat/member.ts';

const READY_MS_MAX = 30_000;

type FirstNodeInput = RepeatableSetupInput & {
  readonly name: string | undefined;
  readonly qnetdHostname: string | undefined;
  readonly arbitrator: Omit<RequestedArbitrator, 'host'>;
};

type FirstNodePlan = {
  readonly node: string;
  readonly answers: SetupAnswers;
  readonly kind: FenceKind;
  readonly steps: readonly SetupStep[];
  readonly begun: SetupRecord;
};

export async function setUpFirstNode(
  shell: CrmShell,
  input: FirstNodeInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const obstacle = checkSetupPreconditions(shell);
  if (obstacle !== undefined) return reportShellError(shell, obstacle, SHELL_EXIT_UNSAFE);
  const running = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!running.ok)
    return (
      refuseStoppedMember(shell, input, running.fault) ?? createFirstNode(shell, input, report)
    );
  if (interruptedSetupRecord(shell) !== undefined) return createFirstNode(shell, input, report);
  const compared = await compareWithMember(shell, input, running.value, report);
  const { qnetdHostname: host = NO_ARBITRATOR } = input;
  if (compared !== SHELL_EXIT_OK || host === NO_ARBITRATOR || running.value.quorum.device !== null)
    return compared;
  const login = input.arbitrator.user === undefined ? host : `${input.arbitrator.user}@${host}`;
  const command = shellLine('crm', 'cluster', 'init', 'qdevice', '--qnetd-hostname', login);
  return reportShellError(shell, `the cluster has no arbitrator; add one with ${command}`);
}

async function createFirstNode(
  shell: CrmShell,
  input: FirstNodeInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const plan = await planFirstNode(shell, input);
  if (!plan.ok) return reportSetupFaults(shell, plan.fault);
  const { node, steps, begun } = plan.value;
  const foreign = foreignSetupFiles(shell, steps, begun);
  if (foreign.length > 0 && !input.force && !shell.options.isForced) {
    const text = `this host has files from another cluster: ${foreign.join(', ')}; run crm cluster start to keep using that cluster, or use --force to move the files aside and create a new one`;
    return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
  }
  report.changed();
  const links = ringAddresses(plan.value.answers).join(' and ');
  if (input.dryRun) {
    shell.io.out(`${node} would become the first node of a cluster, on ${links}.\n`);
    return SHELL_EXIT_OK;
  }
  const beganAt = monotonicNow();
  shell.io.out(`Setting up ${node} …\n`);
  const done = await catchHostFault(() => carryOutFirstNode(shell, plan.value));
  if (!done.ok) {
    const text = `${done.fault}. Completed steps are kept: repeat the command to continue, or roll back with crm cluster init --undo`;
    return reportShellError(shell, text);
  }
  const seconds = ((monotonicNow() - beganAt) / 1000).toFixed(1);
  shell.io.out(`${node} is the first node of an encrypted cluster, on ${links} (${seconds} s).\n`);
  const { kind, answers } = plan.value;
  printNextSteps(
    shell,
    plan.value,
    await testFenceLogins(shell, node, kind.devices(node, answers)),
  );
  return SHELL_EXIT_OK;
}

async function planFirstNode(
  shell: CrmShell,
  input: FirstNodeInput,
): Promise<Result<FirstNodePlan, readonly string[]>> {
  const record = interruptedSetupRecord(shell);
  const named = firstNodeName(input, record);
  if (!named.ok) return fail([named.fault]);
  const node = named.value;
  const obstacle = obstacleToSetup(record, { command: 'init', node });
  if (obstacle !== undefined) return fail([obstacle]);
  const asked = await firstNodeAnswers(shell, input, node);
  if (!asked.ok) return asked;
  const answers = asked.value;
  const kind = fenceKindNamed(answers['fence']);
  if (kind === undefined) return fail(['unknown fencing method']);
  const watchdog = await findNodeWatchdog(shell, kind, answers, { path: input.watchdog });
  if (!watchdog.ok) return fail([watchdog.fault]);
  const conf = confOfFirstNode(shell, { name: input.name, record, node, answers });
  const files = conf.ok
    ? await planFirstArbitrator(
        shell,
        { conf: conf.value, isRepeated: record !== undefined, isDryRun: input.dryRun },
        answers,
        input.arbitrator,
      )
    : fail([conf.fault]);
  if (!files.ok) return files;
  const steps = newNodeSteps({ key: 'new', ...files.value, watchdog: watchdog.value });
  const begun = record ?? { command: 'init', node, isComplete: false, completed: [] };
  return ok({ node, answers, kind, steps, begun });
}

async function firstNodeAnswers(
  shell: CrmShell,
  input: FirstNodeInput,
  node: string,
): Promise<Result<SetupAnswers, readonly string[]>> {
  const given = await givenSetupAnswers(shell, input);
  if (!given.ok) return given;
  const host = hostAddresses();
  const asked = await askSetupQuestions(
    shell,
    (known) => firstNodeQuestions(host, node, known),
    withArbitratorAnswer(given.value, input.qnetdHostname),
  );
  if (!asked.ok) return asked;
  const devices = hypervisorDevices(node, asked.value);
  const missing = await missingHypervisorFiles(shell.options.root, devices);
  return missing.length > 0 ? fail(missing) : asked;
}

function firstNodeName(
  { node }: FirstNodeInput,
  record: SetupRecord | undefined,
): Result<string, string> {
  return setupNodeName(node ?? record?.node ?? hostname());
}

type FirstNode = {
  /** The cluster name, if one was given. */
  readonly name: string | undefined;
  readonly record: SetupRecord | undefined;
  readonly node: string;
  readonly answers: SetupAnswers;
};

/**
 * Returns the first node's corosync.conf. If the setup is repeated without a cluster name, the earlier name is kept.
 */
function confOfFirstNode(
  shell: CrmShell,
  { name: given, record, node, answers }: FirstNode,
): Result<string, string> {
  const begunAs = record === undefined ? undefined : readSetupConf(shell)?.totem.clusterName;
  const name = given ?? begunAs ?? uniqueClusterName();
  const conf = firstNodeConf(name, node, ringAddresses(answers), answers['fence'] === 'none');
  const read = parseCorosyncConf(conf, HOLDFAST_CONF_PATH);
  return read.ok && read.value.totem.clusterName === name
    ? ok(conf)
    : fail(`--name "${name}" is not valid in corosync.conf; use letters, digits and hyphens`);
}

/** Returns a random name, because an arbitrator distinguishes clusters by name. */
function uniqueClusterName(): string {
  return `ha-${randomBytes(4).toString('hex')}`;
}

async function carryOutFirstNode(
  shell: CrmShell,
  { node, answers, kind, steps, begun }: FirstNodePlan,
): Promise<Result<void, string>> {
  const done = await carryOutSetup(shell, steps, begun);
  if (!done.ok) return done;
  const ready = await awaitMembers(shell, [node], READY_MS_MAX);
  if (!ready.ok) return ready;
  const fenced = await configureFencing(shell, { kind, node, answers, others: [] });
  if (fenced !== SHELL_EXIT_OK) return fail('the fence device configuration was rejected');
  await writeSetupRecord(shell, { ...done.value, isComplete: true });
  return ok(undefined);
}

function ringAddresses(answers: SetupAnswers): readonly string[] {
  return (answers['address'] ?? '').split(',');
}

function printNextSteps(
  shell: CrmShell,
  { node, answers, kind }: FirstNodePlan,
  fenceRisks: readonly string[],
): void {
  const caveat = fenceKindCaveat(kind, answers['qnetd-hostname'] !== NO_ARBITRATOR);
  const addresses = ringAddresses(answers);
  const hint = firewallHint(shell.options.root);
  const notes = [
    ...fenceRisks,
    ...singleOutletRisks(node, answers),
    'a single node provides no redundancy',
    ...(addresses.length > 1
      ? []
      : ['the nodes have only one network link; add a second to survive a cable failure']),
    ...(caveat === undefined ? [] : [caveat]),
    ...(hint === undefined ? [] : [`a firewall is active and must allow cluster traffic: ${hint}`]),
  ];
  shell.io.out(`
On the next host, as root:

    crm cluster join ${addresses[0] ?? ''}

If the hosts have no SSH access to each other, run crm cluster invite here to get a join code.

Remaining risks:
${notes.map((each) => `  * ${each}\n`).join('')}`);
}
