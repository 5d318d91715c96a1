/** `crm status`: fetches the complete status and shows it once or repeatedly. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  cibFileStatusText,
  type CrmStatusInput,
  crmStatusText,
  crmStatusView,
  type CrmStatusView,
  isExplainedFinding,
  readClusterFromXml,
  showsServices,
  showsStatusProblems,
} from '@holdfast/crm-status';
import type { RpcFault } from '@holdfast/ipc';
import { fetchCib } from '../../core/cib/change.ts';
import { type CrmShell, SHELL_EXIT_OK, type ShellExitCode } from '../../core/shell.ts';
import { watchCrmStatus } from './live.ts';
import { readStatusWithFindings } from '../../core/status.ts';
import { readOutagesText, readServices } from './services.ts';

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
  if (view.subject === 'outages') return readOutagesText(shell, view);
  if (shell.cibFile !== undefined) return readFileStatusText(shell, view);
  const read = await readStatusWithFindings(shell, { needsForecast: view.format !== 'xml' });
  if (!read.ok) return read;
  const status = read.value;
  const services = showsServices(view) ? await readServices(shell, status) : undefined;
  if (!showsStatusProblems(view) || !status.findings.some(isExplainedFinding))
    return ok(crmStatusText(status, view, services));
  // Load the scheduler only when there are problems to explain.
  const { findStatusProblems } = await import('./problems.ts');
  const problems = await findStatusProblems(shell, status);
  return ok(crmStatusText({ ...status, problems }, view, services));
}

async function readFileStatusText(
  shell: CrmShell,
  view: CrmStatusView,
): Promise<Result<string, RpcFault>> {
  const read = await fetchCib(shell);
  if (!read.ok) return fail(read.fault);
  const now = shell.io.now();
  const found = readClusterFromXml(read.value.cib, now);
  const findings =
    view.isSimple || view.subject === 'services'
      ? (await import('@holdfast/findings/producers')).cibFileFindings(found)
      : [];
  return ok(cibFileStatusText({ found, findings, now: new Date(now) }, view));
}
