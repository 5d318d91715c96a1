/** Implements `crm cluster init fence`, which turns a cluster without fencing into an ordinary one, node by node. */
import { fail, listOf, type NodeName, ok, type Result } from '@holdfast/base';
import { fenceKindNamed, fenceQuestions } from '@holdfast/bootstrap';
import {
  clusterOption,
  readConfiguration,
  setCibClusterProperty,
  type XmlElement,
} from '@holdfast/cib';
import { withDefaultWaitForAll } from '@holdfast/corosync-conf';
import { deviceKnowsTarget, readFencingConfig } from '@holdfast/fencing';
import type { ChangeReport } from '../../../../core/change-report.ts';
import { changeCib, fetchCib } from '../../../../core/cib/change.ts';
import { askSetupQuestions } from '../../../../core/questions/questions.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import { combinedEdit } from '../../../../workloads/common/override.ts';
import { parameterEdit } from '../../../../workloads/common/setting-updates.ts';
import { parameterOf } from '../../../../workloads/common/setting.ts';
import { setupsIn } from '../../../../workloads/common/setups.ts';
import { writeConfOnNodes } from '../../../corosync/distribute.ts';
import { givenSetupAnswers, type NodeOptionsInput, reportSetupFaults } from '../options.ts';
import { configuredFencingAnswers } from './configured-fencing.ts';
import { configureFencing, drillFencing, type FenceSetup, fencingDangers } from './device.ts';
import { findClusterHosts } from '../../../../host/cluster-hosts.ts';
import { corosyncConfWriteCommand, readOwnCorosyncConf } from '../../../../host/corosync-file.ts';

export async function addFenceDevice(
  shell: CrmShell,
  input: NodeOptionsInput & { readonly dryRun: boolean },
  report: ChangeReport,
): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const { node } = status.value;
  if (clusterOption(readConfiguration(cib).configuration, 'stonith-enabled')) {
    shell.io.out('Fencing is already enabled; change a device with crm configure edit.\n');
    return SHELL_EXIT_OK;
  }
  const isNeeded = input.fence !== undefined || nodesWithoutDevice(cib).includes(node);
  const setup = isNeeded ? await askForDevice(shell, input, cib, node) : ok(undefined);
  if (!setup.ok) return reportSetupFaults(shell, setup.fault);
  report.changed();
  if (input.dryRun) {
    shell.io.out(`${node} would get its fence device.\n`);
    return SHELL_EXIT_OK;
  }
  const added =
    setup.value === undefined ? SHELL_EXIT_OK : await configureFencing(shell, setup.value);
  return added === SHELL_EXIT_OK ? enableIfComplete(shell, setup.value) : added;
}

function nodesOf(cib: XmlElement): readonly NodeName[] {
  return readConfiguration(cib).configuration.nodes.map(({ name }) => name);
}

function nodesWithoutDevice(cib: XmlElement): readonly string[] {
  const { devices } = readFencingConfig(readConfiguration(cib).configuration);
  return nodesOf(cib).filter((node) =>
    devices.every((device) => deviceKnowsTarget(device, node) === 'no'),
  );
}

async function askForDevice(
  shell: CrmShell,
  input: NodeOptionsInput,
  cib: XmlElement,
  node: string,
): Promise<Result<FenceSetup, readonly string[]>> {
  const given = await givenSetupAnswers(shell, input);
  if (!given.ok) return given;
  const configured = configuredFencingAnswers(cib);
  const known = configured['fence'] === 'none' ? {} : configured;
  const asked = await askSetupQuestions(
    shell,
    (answers) => fenceQuestions(node, known, answers),
    given.value,
  );
  if (!asked.ok) return asked;
  const answers = asked.value;
  const kind = fenceKindNamed(answers['fence']);
  if (kind === undefined || kind.needsWatchdog || answers['fence'] === 'none')
    return fail([
      `--fence ${answers['fence'] ?? ''} cannot be added to a running cluster; choose a device that switches the power, or manual, and add watchdogs afterward with crm cluster init watchdog`,
    ]);
  return ok({ kind, node, answers, others: nodesOf(cib).filter((each) => each !== node) });
}

/** The nodes must wait for each other at boot before they get the means to switch each other off. */
async function enableIfComplete(
  shell: CrmShell,
  setup: FenceSetup | undefined,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const missing = nodesWithoutDevice(cib);
  if (missing.length > 0) {
    shell.io.out(
      `The device was added. To enable fencing, run crm cluster init fence on ${listOf(missing)}.\n`,
    );
    return SHELL_EXIT_OK;
  }
  const drilled =
    setup?.kind.isProvable === false ? SHELL_EXIT_OK : await drillFencing(shell, nodesOf(cib));
  if (drilled !== SHELL_EXIT_OK)
    return reportShellError(
      shell,
      'fencing stays disabled; fix the device (crm configure edit DEVICE), and run crm cluster init fence again',
    );
  const waits = await restoreWaitForAll(shell);
  if (waits !== SHELL_EXIT_OK) return waits;
  const enabled = await changeCib(shell, withFencing);
  if (enabled !== SHELL_EXIT_OK) return enabled;
  const risks =
    setup?.kind.isProvable === false ? [setup.kind.caveat] : await fencingDangers(shell);
  shell.io.out(`\nFencing is enabled, and the cluster accepts every kind of resource.\n`);
  for (const risk of risks) printShellWarning(shell, risk ?? '');
  return SHELL_EXIT_OK;
}

/** The addresses of the recipes check for duplicates again, because a split no longer starts them twice. */
function withFencing(cib: XmlElement): Result<XmlElement, string> {
  const unchecked = setupsIn(cib)
    .flatMap(({ addresses }) => addresses)
    .filter((id) => parameterOf(cib, id, 'conflict_check') === '0');
  const enabled = setCibClusterProperty(cib, 'stonith-enabled', 'true');
  return combinedEdit(unchecked.map((id) => parameterEdit(id, 'conflict_check', null)))(
    setCibClusterProperty(enabled, 'hot-standby-only', null),
  );
}

async function restoreWaitForAll(shell: CrmShell): Promise<ShellExitCode> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return reportShellError(shell, own.fault);
  const text = withDefaultWaitForAll(own.value.text);
  if (!text.ok) return reportShellError(shell, text.fault);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const written = await corosyncConfWriteCommand(shell, own.value, text.value, '');
  if (written !== SHELL_EXIT_OK) return written;
  const shared = await writeConfOnNodes(shell, hosts.value, { ...own.value, text: text.value }, '');
  if (shared !== SHELL_EXIT_OK) return shared;
  const { user } = shell.options;
  const answer = await callDaemonFromShell(shell, 'corosync.reload', { dry: false, user });
  return answer.ok ? SHELL_EXIT_OK : reportShellDaemonFault(shell, answer.fault);
}
