/** `crm -w`: waits until the cluster has applied a command's changes, and reports any failures. */
import { readClusterFromXml } from '@holdfast/crm-status';
import { awaitIdleCluster } from '@holdfast/pacemaker-tools';
import { describeFailedOperationStatus, isDegraded } from '@holdfast/status';
import { fetchCib } from './change.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../shell.ts';
import { runToolStepsFromShell } from '../tool-steps.ts';

/**
 * Waits until the cluster is idle and reports new failures. `known` holds the failures that existed before the
 * command.
 */
export async function waitForIdleCluster(
  shell: CrmShell,
  known: ReadonlySet<string>,
): Promise<ShellExitCode> {
  const ended = await runToolStepsFromShell(shell, awaitIdleCluster(shell.io.now(), Infinity));
  if (!ended.ok) return SHELL_EXIT_OK;
  const failures = [...(await failuresOnRecord(shell))].filter((each) => !known.has(each));
  for (const each of failures) reportShellError(shell, each);
  return failures.length === 0 ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** Returns one message for each recorded failure, including its time. A degraded resource is running, and does not count. */
export async function failuresOnRecord(shell: CrmShell): Promise<ReadonlySet<string>> {
  const read = await fetchCib(shell);
  if (!read.ok) return new Set();
  const cluster = readClusterFromXml(read.value.cib, shell.io.now());
  const failures = cluster.failures.filter(({ entry }) => !isDegraded(entry));
  const canceled = failures.filter(({ resource, entry }) => resource.canceledMigration === entry);
  const describe = (some: typeof failures): readonly string[] =>
    describeFailedOperationStatus({ ...cluster, failures: some });
  return new Set([
    ...describe(failures.filter((each) => !canceled.includes(each))),
    ...canceled.map(
      (each) =>
        `${each.resource.xmlId} is still running on ${each.node.name}, because its migration was canceled: ${describe([each]).join('')}`,
    ),
  ]);
}
