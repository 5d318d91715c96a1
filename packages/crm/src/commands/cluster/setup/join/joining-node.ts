/** `crm cluster join`: adds this host to a running cluster. */
import { hostname } from 'node:os';
import { fail, monotonicNow, ok, type Result, sameNodeName } from '@holdfast/base';
import {
  type FenceKind,
  fenceKindNamed,
  joiningNodeQuestions,
  type SetupAnswers,
  type SetupQuestion,
  type SetupRecord,
  type SetupStep,
} from '@holdfast/bootstrap';
import type { ClusterStatus } from '@holdfast/ipc';
import { catchHostFault } from '../../../../host/system-errors.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import { type AdmissionAnswers, nameInUseText, type NewMember } from './admission.ts';
import { hypervisorDevices, missingHypervisorFiles } from '../fence/hypervisor.ts';
import { askSetupQuestions } from '../../../../core/questions/questions.ts';
import { carryOutSetup, foreignSetupFiles, stopInterruptedSetup } from '../run-steps.ts';
import {
  clusterConfNodes,
  interruptedSetupRecord,
  obstacleToSetup,
  readSetupRecord,
} from '../record.ts';
import { admitEverywhere, reachOtherMembers } from './admit-on-members.ts';
import type { AdmittingMember } from './member-connection.ts';
import { finishJoin, type JoinedNode, retireOldMachine } from './finish-join.ts';
import { checkSetupPreconditions, findNodeWatchdog, firewallHint, hostAddresses } from '../host.ts';
import { distrustMembers, trustMembers } from './ssh.ts';
import { joiningNodeSteps } from './joining-steps.ts';
import { awaitMembers } from '../membership.ts';
import { givenSetupAnswers, reportSetupFaults, setupNodeName } from '../options.ts';
import { releaseUnits } from '../../../../host/cluster-units.ts';
import type { ChangeReport } from '../../../../core/change-report.ts';
import {
  compareWithMember,
  refuseStoppedMember,
  type RepeatableSetupInput,
} from '../repeat/member.ts';
import { foreignFilesText, previewJoin } from './dry-run.ts';
import { chooseLinks, type LinkChoice } from './shared-networks.ts';

/** A larger clock difference makes log timestamps and failure times useless. */
const CLOCKS_MS_MAX = 5000;
const MEET_MS_MAX = 15_000;

export type JoinInput = RepeatableSetupInput & {
  /** The node that this host replaces. */
  readonly replace: string | undefined;
  readonly noTrust: boolean;
};

type Cluster = AdmissionAnswers['look'];

type JoinPlan = {
  readonly cluster: Cluster;
  readonly newcomer: NewMember;
  readonly answers: SetupAnswers;
  /** The kind of fencing, or undefined if the replaced node already has a device. */
  readonly kind: FenceKind | undefined;
  readonly begun: SetupRecord;
  readonly links: LinkChoice;
};

/** Joins the cluster. `reach` connects to a member, and is called only after the local checks have passed. */
export async function joinCluster(
  shell: CrmShell,
  input: JoinInput,
  report: ChangeReport,
  reach: () => Promise<Result<AdmittingMember, string>>,
): Promise<ShellExitCode> {
  const obstacle = checkSetupPreconditions(shell);
  if (obstacle !== undefined) return reportShellError(shell, obstacle, SHELL_EXIT_UNSAFE);
  const running = await callDaemonFromShell(shell, 'cluster.status', {});
  if (running.ok && interruptedSetupRecord(shell) === undefined)
    return (
      refuseOwnCluster(shell, running.value) ??
      compareWithMember(shell, input, running.value, report)
    );
  const refused = running.ok ? undefined : refuseStoppedMember(shell, input, running.fault);
  if (refused !== undefined) return refused;
  if (input.dryRun) return previewJoin(shell, input, report);
  const host = await reach();
  if (!host.ok) return reportShellError(shell, host.fault);
  try {
    return await joinOver(shell, input, host.value, report);
  } finally {
    host.value.end();
  }
}

/** A user who ran `init` on this host by mistake must not assume that the join has succeeded. */
function refuseOwnCluster(shell: CrmShell, status: ClusterStatus): ShellExitCode | undefined {
  const isAlone = status.ring.members.length <= 1 && clusterConfNodes(shell).length <= 1;
  if (!isAlone || readSetupRecord(shell)?.command !== 'init') return undefined;
  const text = `${status.node} already has its own cluster, ${status.cluster}; run crm cluster init --undo, then join again`;
  return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
}

async function joinOver(
  shell: CrmShell,
  input: JoinInput,
  host: AdmittingMember,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const cluster = await host.ask({ kind: 'look' });
  if (!cluster.ok) return reportShellError(shell, cluster.fault);
  const { cluster: name, nodes, now } = cluster.value;
  const names = nodes.map((node) => node.name).join(', ');
  shell.io.out(`${host.name} is in cluster ${name} (${names}).\n`);
  const apartMs = Math.abs(shell.io.now() - now);
  if (apartMs > CLOCKS_MS_MAX) {
    const text = `the clocks of the two hosts differ by ${Math.round(apartMs / 1000)} s; run this command on both hosts: timedatectl set-ntp true`;
    printShellWarning(shell, text);
  }
  const taken = takenName(shell, input, cluster.value);
  if (taken !== undefined) return reportShellError(shell, nameInUseText(taken));
  const plan = await planJoin(shell, input, cluster.value);
  if (!plan.ok) return reportSetupFaults(shell, plan.fault);
  // This host also uses the devices of the other nodes.
  const devices = hypervisorDevices(
    plan.value.newcomer.node,
    cluster.value.known,
    plan.value.answers,
  );
  const missing = await missingHypervisorFiles(shell.options.root, devices);
  if (missing.length > 0) return reportSetupFaults(shell, missing);
  const others = await reachOtherMembers(host, cluster.value, plan.value.newcomer);
  if (!others.ok) return reportShellError(shell, others.fault);
  const beganAt = monotonicNow();
  const joined = await catchHostFault(() =>
    carryOutJoin(shell, input, { host, others: others.value }, plan.value),
  );
  for (const member of others.value) member.end();
  if (!joined.ok && interruptedSetupRecord(shell) === undefined)
    return reportShellError(shell, joined.fault);
  report.changed();
  if (!joined.ok) {
    const fault = joined.fault.replace(/(?<![.?])$/, '.');
    const text = `${fault} Repeat the command to continue, or roll back this host with crm cluster init --undo`;
    return reportShellError(shell, text);
  }
  const seconds = ((monotonicNow() - beganAt) / 1000).toFixed(1);
  const members = joined.value.members.join(' and ');
  shell.io.out(`${plan.value.newcomer.node} has joined the cluster: ${members} (${seconds} s).\n`);
  const { newcomer, answers, kind, links } = plan.value;
  const { node } = newcomer;
  if (newcomer.isReplacement) await retireOldMachine(shell, node);
  return finishJoin(shell, { ...joined.value, cluster: cluster.value, node, answers, kind, links });
}

/** The member would refuse the name too, but only after the user has answered all questions. */
function takenName(shell: CrmShell, input: JoinInput, { nodes }: Cluster): string | undefined {
  if (input.replace !== undefined || interruptedSetupRecord(shell) !== undefined) return undefined;
  const named = setupNodeName(input.node ?? hostname());
  return nodes.find(({ name }) => named.ok && sameNodeName(name, named.value))?.name;
}

async function planJoin(
  shell: CrmShell,
  input: JoinInput,
  cluster: Cluster,
): Promise<Result<JoinPlan, readonly string[]>> {
  const record = interruptedSetupRecord(shell);
  const named = setupNodeName(input.replace ?? input.node ?? record?.node ?? hostname());
  if (!named.ok) return fail([named.fault]);
  const node = nodeNameInCluster(cluster, named.value);
  const obstacle = obstacleToSetup(record, { command: 'join', node });
  if (obstacle !== undefined) return fail([obstacle]);
  const isReplacement = input.replace !== undefined;
  const given = await givenSetupAnswers(shell, input);
  if (!given.ok) return given;
  const asked = await askSetupQuestions(
    shell,
    (answers) => questionsFor(node, cluster, isReplacement, answers),
    given.value,
  );
  if (!asked.ok) return asked;
  const answers = asked.value;
  const addresses = (answers['address'] ?? '').split(',');
  const isExplicit = given.value['address'] !== undefined;
  const links = await chooseLinks(shell, cluster, {
    addresses: hostAddresses(),
    links: addresses,
    isExplicit,
  });
  if (!links.ok) return links;
  const { added } = links.value;
  return ok({
    cluster,
    newcomer: {
      node,
      addresses: [...addresses, ...added.map(({ own }) => own.address)],
      addedLinks: added.map(({ peer }) => peer.address),
      isReplacement,
      isRepeated: record !== undefined,
    },
    answers,
    kind: fenceKindNamed(answers['fence']),
    begun: record ?? { command: 'join', node, isComplete: false, completed: [] },
    links: links.value,
  });
}

/** Returns the cluster's spelling of an existing node's name, such as hatwo for HATWO. */
function nodeNameInCluster({ nodes }: Cluster, given: string): string {
  return nodes.find(({ name }) => sameNodeName(name, given))?.name ?? given;
}

/**
 * Returns the setup questions. A replacement node inherits the old node's fence device, so the user is asked only for
 * the node's address.
 */
function questionsFor(
  node: string,
  { node: there, nodes, known }: Cluster,
  isReplacement: boolean,
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const addresses = nodes.find(({ name }) => name === there)?.addresses ?? [];
  const questions = joiningNodeQuestions(hostAddresses(), node, { addresses, known }, answers);
  return isReplacement ? questions.filter(({ option }) => option === 'address') : questions;
}

type ReachedMembers = {
  readonly host: AdmittingMember;
  readonly others: readonly AdmittingMember[];
};

async function carryOutJoin(
  shell: CrmShell,
  { force, noTrust, watchdog: path }: JoinInput,
  { host, others }: ReachedMembers,
  { cluster, newcomer, answers, begun }: JoinPlan,
): Promise<Result<Pick<JoinedNode, 'members' | 'record' | 'sshRisks'>, string>> {
  const resumed = await resumeJoin(shell, newcomer, begun);
  if (!resumed.ok) return resumed;
  const files = await host.ask({ kind: 'prepare', ...newcomer });
  if (!files.ok) return files;
  // A replacement node inherits the fence device, but needs its own watchdog.
  const fencing = { ...cluster.known, ...answers };
  const way = fenceKindNamed(fencing['fence']);
  const watchdog = await findNodeWatchdog(shell, way, fencing, {
    isNeededByCluster: cluster.needsWatchdog,
    path,
  });
  if (!watchdog.ok) return watchdog;
  const { conf } = files.value;
  const steps = joiningNodeSteps(shell, files.value, watchdog.value);
  if (!steps.ok) return steps;
  const foreign = foreignSetupFiles(shell, steps.value, resumed.value);
  if (foreign.length > 0 && !force && !shell.options.isForced)
    return fail(foreignFilesText(foreign));
  shell.io.out(`Setting up ${newcomer.node} …\n`);
  const done = await setUpHost(shell, cluster, steps.value, resumed.value);
  if (!done.ok) return done;
  // This node now has the agreed files and is waiting for the others, with no resources started. The existing cluster
  // is not modified until this point.
  const admitted = await admitAndTrust(shell, { host, others }, { newcomer, conf, noTrust });
  return admitted.ok ? ok({ ...admitted.value, record: done.value }) : admitted;
}

async function setUpHost(
  shell: CrmShell,
  { units, members }: Cluster,
  steps: readonly SetupStep[],
  record: SetupRecord,
): Promise<Result<SetupRecord, string>> {
  // After an interrupted join, the cluster itself may have started services here.
  const released = await releaseUnits(shell, members.includes(record.node) ? [] : units);
  return released.ok ? carryOutSetup(shell, steps, record) : released;
}

async function admitAndTrust(
  shell: CrmShell,
  { host, others }: ReachedMembers,
  { newcomer, conf, noTrust }: { newcomer: NewMember; conf: string; noTrust: boolean },
): Promise<Result<Pick<JoinedNode, 'members' | 'sshRisks'>, string>> {
  const sshRisks = noTrust ? [] : await trustMembers(shell, [host, ...others]);
  const admitted = await admitEverywhere(host, others, newcomer, conf);
  if (!admitted.ok) {
    if (!noTrust) await distrustMembers(shell, newcomer.node, [host, ...others]);
    return admitted.isMembershipTimeout === true
      ? fail(withFirewallHint(shell, admitted.fault))
      : admitted;
  }
  const met = await awaitMembers(shell, admitted.value.members, MEET_MS_MAX);
  return met.ok ? ok({ members: met.value.ring.members, sshRisks }) : met;
}

/**
 * Resumes an interrupted join. If the address has changed, the daemon is stopped first; otherwise the members would
 * mistake it for the node that it replaces.
 */
async function resumeJoin(
  shell: CrmShell,
  { node, addresses }: NewMember,
  begun: SetupRecord,
): Promise<Result<SetupRecord, string>> {
  const own = clusterConfNodes(shell).find(({ name }) => sameNodeName(name, node));
  const isMoved = own !== undefined && own.addresses.join(',') !== addresses.join(',');
  return isMoved && begun.completed.length > 0 ? stopInterruptedSetup(shell, begun) : ok(begun);
}

/** Adds a firewall hint. If hosts can connect over SSH but do not form a membership, a firewall is often the cause. */
function withFirewallHint({ options: { root } }: CrmShell, fault: string): string {
  const hint = firewallHint(root);
  return `${fault}; ${hint === undefined ? 'check that the firewall allows UDP port 5405' : `on this host, run: ${hint}`}`;
}
