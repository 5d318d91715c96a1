/** `crm status services` and `crm status outages`. */
import { ok, type Result } from '@holdfast/base';
import {
  type CrmStatusView,
  outagesText,
  serviceOverview,
  type StatusWithFindings,
} from '@holdfast/crm-status';
import type { RpcFault, ServiceOverview } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

/** A user who may read only a part of the CIB gets no incidents. */
export async function readServices(
  shell: CrmShell,
  status: StatusWithFindings,
): Promise<ServiceOverview> {
  const answer = await callDaemonFromShell(shell, 'cluster.services', { waitMs: 0 });
  return answer.ok ? answer.value : serviceOverview(status);
}

export async function readOutagesText(
  shell: CrmShell,
  { format, columns }: CrmStatusView,
): Promise<Result<string, RpcFault>> {
  const answer = await callDaemonFromShell(shell, 'cluster.outages', {});
  if (!answer.ok) return answer;
  return ok(
    format === 'json'
      ? `${JSON.stringify(answer.value, undefined, 2)}\n`
      : outagesText(answer.value.records, shell.io.now(), columns),
  );
}
