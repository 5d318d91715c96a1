/**
 * Serves `crm status` requests from the shell's launcher. The daemon has all the data in memory and responds faster
 * than Node.js can start.
 */
import { epochMs, ok, wallClockNow } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import {
  crmStatusText,
  type CrmStatusView,
  isExplainedFinding,
  parseSimpleStatusArguments,
  showsServices,
  showsStatusProblems,
} from '@holdfast/crm-status';
import type { Caller, Handler, ToolSocketAnswer } from '@holdfast/ipc';
import { CRM_EXIT } from '@holdfast/pacemaker-tools';
import { readClusterStatus, withFrozenResources } from '@holdfast/status';

/** The program name that the launcher sends, which is also its first argument. */
export const CRM_STATUS_PROGRAM = 'crm-status';

/** Tells the launcher to start the shell, which handles every other case. */
export const CRM_STATUS_IN_SHELL: ToolSocketAnswer = {
  code: CRM_EXIT.usage,
  stdout: '',
  stderr: '',
};

/** Returns the status output. `cib` is already filtered for the caller. */
export async function answerCrmStatus(
  api: Handler,
  caller: Caller,
  [, ...words]: readonly string[],
  cib: Cib,
): Promise<ToolSocketAnswer> {
  const view = parseSimpleStatusArguments(words);
  if (view === undefined || view.everyMs !== undefined || view.subject === 'outages')
    return CRM_STATUS_IN_SHELL;
  return answerView(api, caller, view, cib);
}

async function answerView(
  api: Handler,
  caller: Caller,
  view: CrmStatusView,
  cib: Cib,
): Promise<ToolSocketAnswer> {
  const [cluster, history, fencing, failover] = await Promise.all([
    api('cluster.status', {}, caller),
    api('fence.history', {}, caller),
    api('fence.status', {}, caller),
    api('cluster.readiness', {}, caller),
  ]);
  if (!cluster.ok || !history.ok || !fencing.ok || !failover.ok) return CRM_STATUS_IN_SHELL;
  const list = await api('cluster.findings', { waitMs: 0 }, caller);
  if (!list.ok) return CRM_STATUS_IN_SHELL;
  const now = wallClockNow();
  const status = {
    cluster: cluster.value,
    found: withFrozenResources(readClusterStatus(cib, epochMs(now))),
    fences: history.value.entries,
    fencing: fencing.value,
    failover: failover.value,
    findings: list.value.findings,
    problems: [],
    now: new Date(now),
  };
  // Explaining problems requires a scheduler run, which must not block the daemon's main thread.
  if (showsStatusProblems(view) && status.findings.some(isExplainedFinding))
    return CRM_STATUS_IN_SHELL;
  const services = showsServices(view)
    ? await api('cluster.services', { waitMs: 0 }, caller)
    : ok(undefined);
  if (!services.ok) return CRM_STATUS_IN_SHELL;
  return { code: CRM_EXIT.ok, stdout: crmStatusText(status, view, services.value), stderr: '' };
}
