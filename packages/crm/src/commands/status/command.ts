/** `crm status`: fetches the complete status and shows it once or repeatedly. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  cibFileStatusText,
  type CrmStatus,
  type CrmStatusInput,
  crmStatusText,
  crmStatusView,
  type CrmStatusView,
  isExplainedFinding,
  readClusterFromXml,
  showsStatusProblems,
  type StatusWithFindings,
} from '@holdfast/crm-status';
import type { RpcFault } from '@holdfast/ipc';
import { fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { watchCrmStatus } from './live.ts';

export async function runStatusCommand(
  shell: CrmShell,
  input: CrmStatusInput,
): Promise<ShellExitCode> {
  const view = crmStatusView(input);
  if (view.everyMs !== undefined)
    return watchCrmStatus(shell, view, (now) => readStatusText(shell, now));
  const columns = view.columns ?? shell.io.size?.().columns;
  const text = await readStatusText(shell, { ...view, columns });
  if (!text.ok) {
    const { reportUnreachedDaemon } = await import('../explain/no-daemon.ts');
    return reportUnreachedDaemon(shell, text.fault);
  }
  shell.io.out(text.value);
  return SHELL_EXIT_OK;
}

async function readStatusText(
  shell: CrmShell,
  view: CrmStatusView,
): Promise<Result<string, RpcFault>> {
  if (shell.cibFile !== undefined) return readFileStatusText(shell, view);
  const read = await readStatusWithFindings(shell, { needsForecast: view.format !== 'xml' });
  if (!read.ok) return read;
  const status = read.value;
  if (!showsStatusProblems(view) || !status.findings.some(isExplainedFinding))
    return ok(crmStatusText(status, view));
  // Load the scheduler only when there are problems to explain.
  const { findStatusProblems } = await import('./problems.ts');
  const problems = await findStatusProblems(shell, status);
  return ok(crmStatusText({ ...status, problems }, view));
}

async function readFileStatusText(
  shell: CrmShell,
  view: CrmStatusView,
): Promise<Result<string, RpcFault>> {
  const read = await fetchCib(shell);
  if (!read.ok) return fail(read.fault);
  const now = shell.io.now();
  const found = readClusterFromXml(read.value.cib, now);
  const findings = view.isSimple
    ? (await import('@holdfast/readiness')).cibFileFindings(found)
    : [];
  return ok(cibFileStatusText({ found, findings, now: new Date(now) }, view));
}

export async function readStatusWithFindings(
  shell: CrmShell,
  { needsForecast } = { needsForecast: true },
): Promise<Result<StatusWithFindings, RpcFault>> {
  // The daemon may have to calculate readiness first, so the rest is read afterward.
  const failover = needsForecast
    ? await callDaemonFromShell(shell, 'cluster.readiness', {})
    : undefined;
  if (failover?.ok === false && failover.fault.code !== 'unknown-method') return failover;
  const read = await readCrmStatus(shell);
  if (!read.ok) return read;
  const status = { ...read.value, failover: failover?.ok === true ? failover.value : undefined };
  const list = await callDaemonFromShell(shell, 'cluster.findings', { waitMs: 0 });
  if (list.ok) return ok({ ...status, findings: list.value.findings });
  if (list.fault.code !== 'unknown-method') return list;
  const { collectFindings } = await import('@holdfast/readiness');
  return ok({ ...status, findings: collectFindings(status) });
}

export async function readCrmStatus(shell: CrmShell): Promise<Result<CrmStatus, RpcFault>> {
  const cluster = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!cluster.ok) return fail(cluster.fault);
  const read = await fetchCib(shell);
  if (!read.ok) return fail(read.fault);
  const history = await callDaemonFromShell(shell, 'fence.history', {});
  if (!history.ok) return fail(history.fault);
  const fencing = await callDaemonFromShell(shell, 'fence.status', {});
  if (!fencing.ok) return fail(fencing.fault);
  const now = shell.io.now();
  return ok({
    cluster: cluster.value,
    found: readClusterFromXml(read.value.cib, now),
    fences: history.value.entries,
    fencing: fencing.value,
    problems: [],
    now: new Date(now),
  });
}
