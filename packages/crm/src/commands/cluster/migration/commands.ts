/** `crm cluster init --from-pacemaker`, and the rollback to Pacemaker. */
import { hostname } from 'node:os';
import { fail } from '@holdfast/base';
import { parseXml, readConfiguration, type XmlElement } from '@holdfast/cib';
import { findLocalConfNode } from '@holdfast/corosync-conf';
import { type HostProcess, hostProcessesNamed } from '../../../host/processes.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { nothingRunsInCibFile } from '../../../core/cib/file.ts';
import {
  askConfirmation,
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { pacemakerDifferences } from './differences.ts';
import { type PacemakerCluster, readPacemakerCluster } from './pacemaker-files.ts';
import { comparePlacement, type PlacementComparison } from './placement.ts';
import { readPacemakerMoveRecord } from './record.ts';
import { probeConfiguredResources } from './resource-probes.ts';
import { softdogObstacles } from './sbd-file.ts';
import { checkStartAfterSwitch } from './start-check.ts';
import { switchToHoldfast } from './switchover.ts';
import { compareCibsOfMove, switchBackToPacemaker, writeBackCib } from './rollback.ts';
import { releaseVolumeHandlers, volumeDifferences } from './volumes.ts';
import { THIS_HOST } from '../../../host/cluster-hosts.ts';
import { drbdHostOf } from '../../../workloads/volume/copies.ts';

/** Process names as reported by the kernel, which truncates them to 15 characters. */
const PACEMAKER_DAEMONS: ReadonlySet<string> = new Set([
  'corosync',
  'pacemakerd',
  'pacemaker-based',
  'pacemaker-contr',
  'pacemaker-execd',
  'pacemaker-remot',
]);

const DAEMON_RUNS = 'Holdfast is running on this host; run crm cluster stop on every node first';

/**
 * Returns an error if a copy of the configuration is in use. The switch affects the live cluster, and the user might
 * otherwise assume that it affects only the copy.
 */
function obstacleOfCopy({ cibFile }: CrmShell): string | undefined {
  return cibFile === undefined ? undefined : nothingRunsInCibFile(cibFile.path).message;
}

async function isHoldfastRunning(shell: CrmShell): Promise<boolean> {
  const answer = await callDaemonFromShell(shell, 'cluster.status', {});
  return answer.ok || answer.fault.code !== 'unreachable';
}

/** Switches this host from Pacemaker to Holdfast. With `isDryRun`, only reports what would change. */
export async function moveInFromPacemaker(
  shell: CrmShell,
  { isDryRun, watchdog }: { readonly isDryRun: boolean; readonly watchdog?: string | undefined },
): Promise<ShellExitCode> {
  const copy = obstacleOfCopy(shell);
  if (copy !== undefined) return reportShellError(shell, copy, SHELL_EXIT_UNSAFE);
  const { root } = shell.options;
  const read = await readPacemakerCluster(root);
  if (!read.ok) return refuseSwitch(shell, read.fault);
  if (await isHoldfastRunning(shell))
    return reportShellError(shell, DAEMON_RUNS, SHELL_EXIT_UNSAFE);
  const cluster = read.value;
  const running = hostProcessesNamed(root, PACEMAKER_DAEMONS);
  const local = await localNodeName(shell, cluster);
  const self = local ?? hostname();
  const softdog = watchdog === undefined ? softdogObstacles(root, cluster.sbd) : [];
  const obstacles = [...cluster.obstacles, ...softdog];
  const checked =
    obstacles.length > 0 ? fail(obstacles) : await checkStartAfterSwitch(root, cluster, local);
  if (!checked.ok) {
    const differences = pacemakerDifferences(cluster);
    if (differences.length > 0) tellDifferences(shell, differences);
    return refuseSwitch(shell, checked.fault);
  }
  const probes = await probeConfiguredResources(root, cluster.cib, self);
  const volumes = await volumeDifferences(drbdHostOf(THIS_HOST), cluster.cib, self);
  tellDifferences(shell, [
    ...pacemakerDifferences(cluster),
    ...volumes,
    ...checked.value,
    ...probes.missing,
  ]);
  tellPlacement(shell, await placementOf(cluster, running));
  if (isDryRun) return SHELL_EXIT_OK;
  const obstacle = obstacleOf(running, probes.running);
  if (obstacle !== undefined) return reportShellError(shell, obstacle, SHELL_EXIT_UNSAFE);
  return confirmAndSwitch(shell, cluster, self);
}

function refuseSwitch(shell: CrmShell, errors: readonly string[]): ShellExitCode {
  for (const error of errors) reportShellError(shell, error);
  return reportShellError(shell, 'nothing was changed');
}

async function confirmAndSwitch(
  shell: CrmShell,
  cluster: PacemakerCluster,
  self: string,
): Promise<ShellExitCode> {
  const { root } = shell.options;
  const others = cluster.conf.nodes.map(({ name }) => name).filter((name) => name !== self);
  const stopped = others.length === 0 ? '' : ` Is Pacemaker stopped on ${others.join(', ')}, too?`;
  if (!(await askConfirmation(shell, `Switch ${self} over to Holdfast?${stopped}`)))
    return reportShellError(
      shell,
      'nothing was changed; to run without confirmation, stop Pacemaker on every node and use --force',
      SHELL_EXIT_UNSAFE,
    );
  const done = await switchToHoldfast(root, cluster, new Date(shell.io.now()).toISOString());
  if (!done.ok) return reportShellError(shell, done.fault);
  for (const sentence of done.value) printShellInfo(shell, sentence);
  const next = others.length === 0 ? '' : `do the same on ${others.join(', ')}, then `;
  shell.io.out(
    `${self} has been switched over; ${next}run crm cluster start. To roll back: crm cluster init --back-to-pacemaker\n`,
  );
  return SHELL_EXIT_OK;
}

async function localNodeName(
  shell: CrmShell,
  { conf }: PacemakerCluster,
): Promise<string | undefined> {
  const host = await shell.io.host?.([]);
  const local = host === undefined ? undefined : findLocalConfNode(conf, host);
  return local?.ok === true ? local.value.name : undefined;
}

function tellDifferences(shell: CrmShell, differences: readonly string[]): void {
  if (differences.length === 0) shell.io.out('No differences from Pacemaker were found.\n');
  else shell.io.out('Differences and notes:\n');
  for (const each of differences) shell.io.out(`  * ${each}\n`);
}

/**
 * Compares resource placement, using the live status if the cluster is running. If the cluster is stopped, all nodes
 * are assumed to come online.
 */
async function placementOf(
  { cib }: PacemakerCluster,
  running: readonly HostProcess[],
): Promise<PlacementComparison> {
  const live = running.length === 0 ? undefined : await liveCib();
  if (live !== undefined) return comparePlacement(live, []);
  const { nodes } = readConfiguration(cib).configuration;
  const members = nodes.filter(({ kind }) => kind === 'member').map(({ name }) => name);
  return comparePlacement(cib, members);
}

async function liveCib(): Promise<XmlElement | undefined> {
  const { code, stdout } = await runHostProgram('cibadmin', ['--query']);
  const parsed = code === 0 ? parseXml(stdout) : undefined;
  return parsed?.ok === true ? parsed.value : undefined;
}

function tellPlacement(
  shell: CrmShell,
  { byHoldfast, byPacemaker, whyUnknown }: PlacementComparison,
): void {
  const isSame = byPacemaker !== undefined && sameLines(byHoldfast, byPacemaker);
  if (isSame && byHoldfast.length === 0) shell.io.out('Nothing would move.\n');
  else shell.io.out(planText('Holdfast', byHoldfast));
  if (isSame && byHoldfast.length > 0) shell.io.out('Pacemaker would do the same.\n');
  if (byPacemaker === undefined)
    printShellWarning(shell, `could not determine what Pacemaker would do: ${whyUnknown}`);
  else if (!isSame) shell.io.out(planText('Pacemaker', byPacemaker));
}

function planText(who: string, lines: readonly string[]): string {
  if (lines.length === 0) return `${who} would do nothing.\n`;
  return `With all nodes up, ${who} would:\n${lines.map((line) => `  * ${line}\n`).join('')}`;
}

function sameLines(one: readonly string[], other: readonly string[]): boolean {
  return [...one].sort().join('\n') === [...other].sort().join('\n');
}

function obstacleOf(
  running: readonly HostProcess[],
  resources: readonly string[],
): string | undefined {
  const [first] = running;
  if (first !== undefined)
    return `${first.name} is running on this host (PID ${first.pid}); first stop the cluster on every node: systemctl stop pacemaker corosync`;
  if (resources.length === 0) return undefined;
  return `resources are still running on this host (${resources.join(', ')}) although Pacemaker is stopped: disable maintenance mode and stop Pacemaker again, or stop the resources manually`;
}

/**
 * Switches this host back to Pacemaker. `changes` selects whether to keep the changes made under Holdfast; if it is
 * undefined, the user is asked.
 */
export async function moveBackToPacemaker(
  shell: CrmShell,
  changes: 'keep' | 'drop' | undefined,
): Promise<ShellExitCode> {
  const copy = obstacleOfCopy(shell);
  if (copy !== undefined) return reportShellError(shell, copy, SHELL_EXIT_UNSAFE);
  const { root } = shell.options;
  const record = await readPacemakerMoveRecord(root);
  if (record === undefined)
    return reportShellError(shell, 'this host was not switched over from Pacemaker');
  if (await isHoldfastRunning(shell))
    return reportShellError(shell, DAEMON_RUNS, SHELL_EXIT_UNSAFE);
  const cibs = await compareCibsOfMove(root);
  if (!cibs.ok) return reportShellError(shell, cibs.fault);
  const { running } = await probeConfiguredResources(root, cibs.value.holdfast, hostname());
  if (running.length > 0)
    return reportShellError(
      shell,
      `resources are still running on this host (${running.join(', ')}): start Holdfast again and run crm cluster stop, or stop the resources manually`,
      SHELL_EXIT_UNSAFE,
    );
  const { changed } = cibs.value;
  const isKept = changed.length === 0 ? false : await areChangesKept(shell, changed, changes);
  if (isKept === undefined)
    return reportShellError(
      shell,
      'nothing was changed; specify --changes keep or --changes drop',
      SHELL_EXIT_USAGE,
    );
  const cib = isKept ? writeBackCib(cibs.value) : undefined;
  const at = new Date(shell.io.now()).toISOString();
  for (const sentence of [
    ...(await releaseVolumeHandlers(root, cibs.value.holdfast)),
    ...(await switchBackToPacemaker(root, record, cib, at)),
  ])
    printShellInfo(shell, sentence);
  shell.io.out(
    'This host has been switched back to Pacemaker; do the same on the other nodes, then run: systemctl start corosync pacemaker\n',
  );
  return SHELL_EXIT_OK;
}

/** Returns whether to keep the changes, or undefined if the user cannot be prompted. */
async function areChangesKept(
  shell: CrmShell,
  changed: readonly string[],
  changes: 'keep' | 'drop' | undefined,
): Promise<boolean | undefined> {
  shell.io.out(`Changed since the migration: ${changed.join(', ')}\n`);
  if (changes !== undefined) return changes === 'keep';
  return shell.io.confirm?.("Write these changes into Pacemaker's CIB?");
}
