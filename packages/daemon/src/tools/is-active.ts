/** Serves `crm resource is-active` for the shell's launcher, because cron jobs call it often. */
import type { Caller, Handler, ToolSocketAnswer } from '@holdfast/ipc';
import { isServiceActive } from '@holdfast/metrics';
import type { Cluster } from '@holdfast/status';
import { CRM_STATUS_IN_SHELL } from './crm-status.ts';

/** The shell reports every error. */
export async function answerIsActive(
  api: Handler,
  caller: Caller,
  name: string,
  readCluster: () => Cluster,
): Promise<ToolSocketAnswer> {
  const [cluster, serving] = await Promise.all([
    api('cluster.status', {}, caller),
    api('node.serving', {}, caller),
  ]);
  if (!cluster.ok || !serving.ok) return CRM_STATUS_IN_SHELL;
  const local = { cluster: cluster.value, found: readCluster(), serving: serving.value };
  const isActive = isServiceActive(local, name);
  if (isActive === undefined) return CRM_STATUS_IN_SHELL;
  return { code: isActive ? 0 : 1, stdout: '', stderr: '' };
}
