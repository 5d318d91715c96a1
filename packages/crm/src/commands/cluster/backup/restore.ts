/** Implements `crm cluster restore`. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { CLUSTER_STATE_PATH } from '@holdfast/bootstrap';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { writeHostFile } from '../../../host/replace-file.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { isSystemdNode, setDaemonAtBoot, startDaemonOfHost } from '../../../host/service.ts';
import { catchHostFault } from '../../../host/system-errors.ts';
import { stopPackageServers } from '../../../workloads/postgres/package-servers.ts';
import { checkSetupPreconditions } from '../setup/host.ts';
import { setFileAside, SETUP_STATE_MODE } from '../setup/rollback.ts';
import { compareWithHost, type EntryState, installEntry } from './restore-files.ts';
import {
  planRestore,
  RESTORED_CIB_PATH,
  type RestorePlan,
  type RestoreSource,
} from './restore-plan.ts';
import { findSingleResources, releaseUnits } from '../../../host/cluster-units.ts';
import { probeConfiguredResources } from '../migration/resource-probes.ts';
import { restoreServiceFiles } from './service-files.ts';
import { resumeWebProcess } from '../../web/process.ts';

type RestoreInput = RestoreSource & {
  readonly dryRun: boolean;
  readonly noStart: boolean;
  readonly force: boolean;
};

export async function restoreNode(shell: CrmShell, input: RestoreInput): Promise<ShellExitCode> {
  const obstacle = await checkHost(shell);
  if (obstacle !== undefined && !input.dryRun)
    return reportShellError(shell, obstacle, SHELL_EXIT_UNSAFE);
  const plan = await catchHostFault(() => planRestore(shell, input));
  if (!plan.ok) return reportShellError(shell, plan.fault);
  describePlan(shell, plan.value, input.dryRun);
  if (!input.dryRun) return applyPlan(shell, plan.value, input);
  // A dry run also serves to list a backup on a running node, so it still succeeds.
  const refusal = obstacle ?? describeConflicts(shell, plan.value, input);
  if (refusal !== undefined) printShellWarning(shell, `the restore would be refused: ${refusal}`);
  if (isNewHost(plan.value))
    await releaseUnits(shell, findSingleResources(plan.value.cib).units, true);
  return SHELL_EXIT_OK;
}

async function applyPlan(
  shell: CrmShell,
  plan: RestorePlan,
  input: RestoreInput,
): Promise<ShellExitCode> {
  const refusal = describeConflicts(shell, plan, input);
  if (refusal !== undefined) return reportShellError(shell, refusal, SHELL_EXIT_UNSAFE);
  const restored = await catchHostFault(() => installFiles(shell, plan));
  if (!restored.ok)
    return reportShellError(shell, `${restored.fault}; repeat the command to continue`);
  const released = await releaseServices(shell, plan);
  const started = input.noStart || !released.ok ? released : await startNode(shell, plan.node.name);
  if (!started.ok)
    return reportShellError(
      shell,
      `the files were restored, but holdfastd could not be started: ${started.fault}\nAfter fixing this, run crm cluster enable and crm cluster start`,
    );
  const webError = await resumeWebProcess(shell.options.root);
  if (webError !== undefined) printShellWarning(shell, `the dashboard did not start: ${webError}`);
  printNextSteps(shell, plan, input.noStart);
  return SHELL_EXIT_OK;
}

function describeConflicts(
  shell: CrmShell,
  plan: RestorePlan,
  { force }: RestoreInput,
): string | undefined {
  const conflicts = plan.conflicts.map((path) => join(shell.options.root, path));
  return conflicts.length === 0 || force || shell.options.isForced
    ? undefined
    : `this host already has different files: ${conflicts.join(', ')}; use --force to move them aside and restore the backup`;
}

async function checkHost(shell: CrmShell): Promise<string | undefined> {
  const obstacle = checkSetupPreconditions(shell);
  if (obstacle !== undefined) return obstacle;
  // Any error other than `unreachable`, such as a timeout, means that a daemon exists.
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  return !status.ok && status.fault.code === 'unreachable'
    ? undefined
    : 'holdfastd is running on this host; stop it with crm cluster stop or, to restore only the configuration, use crm configure load';
}

function describePlan(shell: CrmShell, plan: RestorePlan, listsFiles: boolean): void {
  const { root } = shell.options;
  const { manifest, node, filesFrom, obsolete } = plan;
  shell.io.out(
    `Backup of cluster ${manifest.cluster} from ${manifest.createdAt}; this host is ${node.name}.\n`,
  );
  if (filesFrom !== node.name)
    printShellWarning(
      shell,
      `the backup has no files from ${node.name}, so those from ${filesFrom} are used`,
    );
  if (!listsFiles) return;
  const rows = [
    ...obsolete.map((path) => ['moved aside', path] as const),
    ...[...fileStates(root, plan)].map(([path, state]) => [state, path] as const),
    ['new', RESTORED_CIB_PATH] as const,
  ];
  for (const [state, path] of rows) shell.io.out(`  ${state.padEnd(12)} ${join(root, path)}\n`);
}

function fileStates(
  root: string,
  { entries, services }: RestorePlan,
): ReadonlyMap<string, EntryState> {
  const states = new Map<string, EntryState>();
  for (const entry of entries.filter(({ content }) => content !== undefined))
    states.set(`/${entry.path}`, compareWithHost(root, entry));
  for (const path of services?.paths ?? []) states.set(path, 'unchanged');
  for (const { path, there } of services?.changes ?? [])
    states.set(path, there ? 'replaced' : 'new');
  return states;
}

async function installFiles(shell: CrmShell, plan: RestorePlan): Promise<Result<void, string>> {
  const { entries, obsolete, cibFile, services } = plan;
  const { root } = shell.options;
  for (const path of obsolete)
    printShellInfo(
      shell,
      `${join(root, path)} was moved to ${join(root, await setFileAside(shell, path))}`,
    );
  // The configuration is written first. With corosync.conf alone, a reboot would start a cluster with an empty one.
  await mkdir(join(root, CLUSTER_STATE_PATH, '..'), { recursive: true });
  await mkdir(join(root, CLUSTER_STATE_PATH), { recursive: true, mode: SETUP_STATE_MODE });
  await writeHostFile(join(root, RESTORED_CIB_PATH), cibFile, { mode: 0o600 });
  // A file that is in both lists must be restored as the link that it was.
  const restored = services && (await restoreServiceFiles(shell, services));
  if (restored?.ok === false) return restored;
  for (const entry of entries) {
    const kept = await installEntry(shell, entry);
    if (kept !== undefined) printShellInfo(shell, `${join(root, entry.path)} was moved to ${kept}`);
  }
  const count = fileStates(root, plan).size;
  shell.io.out(`Restored the configuration and ${count} files.\n`);
  return ok(undefined);
}

/** On a host that has been a node before, a running service may be the one that is in use. */
function isNewHost({ obsolete }: RestorePlan): boolean {
  return !obsolete.includes(CLUSTER_STATE_PATH);
}

/** Stops the services that the installation of their packages has started. */
async function releaseServices(shell: CrmShell, plan: RestorePlan): Promise<Result<void, string>> {
  const { root } = shell.options;
  const { ids, units } = findSingleResources(plan.cib);
  if (isSystemdNode(root)) await runHostProgram('systemctl', ['daemon-reload']);
  if (!isNewHost(plan) || !isSystemdNode(root)) return ok(undefined);
  const released = await releaseUnits(shell, units);
  if (!released.ok) return released;
  const freed = await stopPackageServers(shell, plan.cib, plan.node.name);
  if (!freed.ok) return freed;
  const { running } = await probeConfiguredResources(root, plan.cib, plan.node.name, ids);
  return running.length === 0
    ? ok(undefined)
    : fail(
        `these resources already run on this host, and the cluster would restart them on the other nodes: ${running.join(', ')}; stop and disable their services here`,
      );
}

async function startNode(shell: CrmShell, node: string): Promise<Result<void, string>> {
  const { root } = shell.options;
  const enabled = await setDaemonAtBoot(root, true);
  if (!enabled.ok) printShellWarning(shell, enabled.fault);
  const started = await startDaemonOfHost(shell, root === '/' ? undefined : node);
  if (!started.ok) return started;
  shell.io.out(`holdfastd is running on ${node}.\n`);
  return ok(undefined);
}

function printNextSteps(
  shell: CrmShell,
  { manifest, node, needsRebuild }: RestorePlan,
  isStopped: boolean,
): void {
  const names = manifest.nodes.map(({ name }) => name);
  const others = names.filter((name) => name !== node.name);
  const steps = [
    ...(isStopped ? ['Start this node: crm cluster enable; crm cluster start'] : []),
    ...(others.length === 0
      ? []
      : [
          `Restore ${others.join(' and ')} from the same archive.`,
          'Set up SSH access between the nodes: crm cluster trust',
          `Test fencing: ${names.map((name) => `crm fence drill ${name}`).join('; ')}`,
        ]),
    ...(needsRebuild
      ? ['Prepare the services, so that you can restore their data: crm setup rebuild']
      : [
          'Restore the application data.',
          'End maintenance mode, which starts the services: crm resource refresh; crm maintenance off',
        ]),
  ];
  const list = steps.map((step, index) => `  ${index + 1}. ${step}\n`).join('');
  shell.io.out(`
If no node has survived, the cluster starts in maintenance mode. Next steps:
${list}
If another node is still running, ${node.name} adopts its configuration and may start resources at once.
Keep ${node.name} in standby until its data is ready (crm node standby ${node.name}), and run crm cluster trust.
If the cluster uses recipes, then run crm setup node ${node.name}.
`);
}
