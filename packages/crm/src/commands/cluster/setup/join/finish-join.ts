/** The last steps after a host has joined: configuring its fence device and reporting the remaining risks. */
import { ok, sameNodeName } from '@holdfast/base';
import {
  type FenceKind,
  fenceKindCaveat,
  fenceKindNamed,
  type SetupAnswers,
  type SetupRecord,
  singleOutletRisks,
} from '@holdfast/bootstrap';
import { catchHostFault } from '../../../../host/system-errors.ts';
import {
  type CrmShell,
  printShellInfo,
  reportShellError,
  SHELL_EXIT_OK,
  callDaemonFromShell,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import type { AdmissionAnswers } from './admission.ts';
import { configureFencing, drillFencing, fencingDangers } from '../fence/device.ts';
import { hypervisorDevices, hypervisorLoginAdvice } from '../fence/hypervisor.ts';
import { testFenceLogins } from '../fence/login.ts';
import { writeSetupRecord } from '../record.ts';
import { deadLinkRisks, linkAdvice, type LinkChoice } from './shared-networks.ts';
import { recordReplacement } from '../../../../core/cib/replacement.ts';

/** This file is written only during a node's own setup, so it must be copied to existing nodes manually. */
const WATCHDOG_THERE =
  'copy /etc/holdfast/sbd from this host to each of those nodes, then run crm cluster restart on them';

export type JoinedNode = {
  readonly cluster: AdmissionAnswers['look'];
  readonly node: string;
  readonly answers: SetupAnswers;
  /** The kind of fencing, or undefined if the host replaces a node that already has a device. */
  readonly kind: FenceKind | undefined;
  readonly members: readonly string[];
  readonly record: SetupRecord;
  /** Problems with SSH access between the nodes. */
  readonly sshRisks: readonly string[];
  readonly links: LinkChoice;
};

/**
 * Configures this host's fence device, then tests the fencing paths. A join that is interrupted before the device is
 * configured remains incomplete.
 */
export async function finishJoin(
  shell: CrmShell,
  { cluster, node, answers, kind, members, record, sshRisks, links }: JoinedNode,
): Promise<ShellExitCode> {
  const others = cluster.nodes.flatMap(({ name }) => (sameNodeName(name, node) ? [] : [name]));
  const fenced =
    kind === undefined
      ? SHELL_EXIT_OK
      : await configureFencing(shell, { kind, node, answers, others });
  const written = await catchHostFault(async () => {
    await writeSetupRecord(shell, { ...record, isComplete: true });
    return ok(undefined);
  });
  if (!written.ok) return reportShellError(shell, written.fault);
  if (fenced !== SHELL_EXIT_OK)
    return reportShellError(
      shell,
      `${node} has no fence device yet, so its resources cannot be recovered if it is lost (crm configure primitive fence-${node} stonith:…)`,
    );
  // A replacement node inherits the old node's device.
  const there = fenceKindNamed(cluster.known['fence']);
  const way = kind ?? there;
  const drilled = way?.isProvable === false ? SHELL_EXIT_OK : await drillFencing(shell, members);
  const dangers = [
    ...describeFenceKind(way, cluster, others),
    ...singleOutletRisks(node, answers),
    ...replacedMachineRisks(node, kind, cluster.known),
    // Purely manual fencing needs no delays.
    ...([way, there].every((each) => each?.isProvable === false)
      ? []
      : await fencingDangers(shell)),
    ...sshRisks,
    ...(await deadLinkRisks(shell, links.added)),
  ];
  shell.io.out(risksText(dangers) + linkAdvice(cluster.node, node, links.offered));
  if (drilled !== SHELL_EXIT_OK)
    await explainHypervisorFailure(shell, node, answers, cluster.known);
  else if (kind !== undefined) await offerFastFailover(shell);
  shell.io.out(
    kind === undefined ? stepsAfterReplacement(node) : nextStep(others, answers['fence']),
  );
  if (drilled !== SHELL_EXIT_OK)
    printShellInfo(
      shell,
      'fix the device (crm configure edit DEVICE), then run crm fence drill NODE for each node that cannot be fenced',
    );
  return drilled;
}

function risksText(risks: readonly string[]): string {
  return risks.length === 0
    ? ''
    : `\nRemaining risks:\n${risks.map((each) => `  * ${each}\n`).join('')}`;
}

function stepsAfterReplacement(node: string): string {
  return `
If a recipe has created the services, prepare this host for them. Then return it to service:

    crm setup node ${node}
    crm node online ${node}

Earlier fencing drills were made with the old machine. When the failover is ready, repeat them:

    crm cluster rehearse --power-cycle
`;
}

/** The recipes support only two nodes. */
function nextStep(others: readonly string[], fence: string | undefined): string {
  if (fence === 'none')
    return `
To set up a service that runs on both nodes, such as a proxy:

    crm setup service --hot-standby
`;
  return others.length === 1
    ? `
To set up an application, run one of these commands on this host. Each asks for its settings.

    crm setup service
    crm setup postgres
    crm setup vm
    crm setup kubernetes
`
    : `
To create a first service and check its status:

    crm configure primitive shop ocf:holdfast:service params command="/usr/bin/sleep infinity" op monitor interval=10s
    crm status
`;
}

function replacedMachineRisks(
  node: string,
  kind: JoinedNode['kind'],
  known: SetupAnswers,
): readonly string[] {
  return (kind === undefined ? hypervisorDevices(node, known) : []).map(
    ({ id }) =>
      `the fence device still names the old virtual machine; if this one has another name or ID, run now: crm resource param ${id} set plug MACHINE`,
  );
}

/** If the new device works from this host, the login of another node, or that to another hypervisor, has failed. */
async function explainHypervisorFailure(
  shell: CrmShell,
  node: string,
  answers: SetupAnswers,
  known: SetupAnswers,
): Promise<void> {
  const risks = await testFenceLogins(shell, node, hypervisorDevices(node, answers));
  if (risks.length > 0) return;
  const advice = hypervisorDevices(node, known, answers).map(hypervisorLoginAdvice);
  for (const text of new Set(advice)) shell.io.err(`${text}\n`);
}

/** An error is printed, but does not end the join, which asks for new drills in any case. */
export async function retireOldMachine(shell: CrmShell, node: string): Promise<void> {
  shell.io.out(oldMachineAdvice(node));
  const { WORKLOADS } = await import('../../../../recipes/workloads.ts');
  await recordReplacement(
    shell,
    node,
    ({ agent }) => agent !== undefined && WORKLOADS.some(({ owns }) => owns(agent)),
  );
}

function oldMachineAdvice(node: string): string {
  return `
The old machine still believes that it is ${node}, and has the cluster key and the passwords of the fence devices.
Before it is connected to any network again, erase its disk, or run these commands on it:

    crm cluster stop
    crm cluster disable

If you cannot do that, change the passwords of the fence devices and rotate the cluster key.

`;
}

/** The power cycles are not run here, because one of them switches this node off. */
async function offerFastFailover(shell: CrmShell): Promise<void> {
  const status = await callDaemonFromShell(shell, 'fence.status', {});
  const targets = status.ok ? status.value.targets : [];
  if (targets.some(({ powerEvidence }) => powerEvidence?.state === 'unverified'))
    shell.io.out(
      '\nTo fail over sooner after a power loss, run crm cluster rehearse --power-cycle once your services are set up.\n',
    );
}

/** Returns the remaining risks of this fencing method. */
function describeFenceKind(
  way: FenceKind | undefined,
  { needsWatchdog, hasArbitrator = false }: JoinedNode['cluster'],
  others: readonly string[],
): readonly string[] {
  if (way === undefined) return [];
  const isNewNeed = way.needsWatchdog && !needsWatchdog;
  const caveat = fenceKindCaveat(way, hasArbitrator, needsWatchdog);
  return [
    ...(caveat === undefined ? [] : [caveat]),
    ...(isNewNeed
      ? [`${others.join(' and ')} cannot be fenced with this method yet: ${WATCHDOG_THERE}`]
      : []),
  ];
}
