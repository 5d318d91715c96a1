/** The findings about running and unfinished changes to the hosts, and about live migrations. */
import { LIVE_MIGRATION } from '@holdfast/base';
import type { Finding } from '@holdfast/ipc';
import type { ReportEntry } from '@holdfast/ipc/reports';
import { newFinding } from '../finding.ts';

/** `fix` names the commands that end the change. */
export function changeFinding(change: ReportEntry<'changes'>, fix: string): Finding {
  const { kind, subject, running, place = '', consequence = '' } = change;
  const details = { subject, sinceMs: change.startedAtMs };
  if (running !== undefined) return newFinding('change-running', running, details);
  const text = `crm ${kind} for ${subject} is unfinished${place && `; it ended at ${place}`}${consequence && `; ${consequence}`}`;
  return newFinding('change-unfinished', text, { ...details, fix });
}

export function liveMigrationFinding(subject: string, obstacle: string): Finding {
  return newFinding('resource-warning', `${subject}: ${obstacle} (${LIVE_MIGRATION})`, {
    subject,
    agentCode: LIVE_MIGRATION,
    fix: `see crm resource preflight ${subject}`,
  });
}
