/** The findings about running and unfinished changes to the hosts, and about live migrations. */
import { LIVE_MIGRATION } from '@holdfast/base';
import type { Finding } from '@holdfast/ipc';
import type { ReportEntry } from '@holdfast/ipc/reports';
import { type Cluster, endStandbyCommand } from '@holdfast/status';
import { nodeStartAdvice } from './nodes.ts';
import { newFinding } from '../finding.ts';

/** `fix` names the commands that end the change. */
export function changeFinding(change: ReportEntry<'changes'>, fix: string): Finding {
  const { kind, subject, running, place = '', consequence = '' } = change;
  const details = { subject, sinceMs: change.startedAtMs };
  if (running !== undefined) return newFinding('change-running', running, details);
  const name = kind.startsWith('cluster ') ? kind : `${kind} for ${subject}`;
  const text = `crm ${name} is unfinished${place && `; it ended at ${place}`}${consequence && `; ${consequence}`}`;
  return newFinding('change-unfinished', text, { ...details, fix });
}

/** `crm node standby` writes `on`, so this value shows that no administrator has asked for the standby since. */
export const PATCH_STANDBY = 'yes';

const PATCH_FIXES: Readonly<Record<string, string>> = {
  'change-running': 'crm cluster patch --status (only to follow it)',
  'change-unfinished':
    'crm cluster patch (once you have corrected the cause), or crm cluster changes --discard cluster',
};

export function patchFinding(findings: readonly Finding[]): Finding | undefined {
  return findings.find(
    ({ code, text }) => code in PATCH_FIXES && text.startsWith('crm cluster patch '),
  );
}

/**
 * Names the patch as the reason for its standby and its reboot. The usual advice, to bring the node online or to start
 * it, would end a running patch, or put a half-updated node into service. The items are findings, or the causes of a
 * forecast.
 */
export function withPatchAdvice<Item extends Pick<Finding, 'text' | 'fix'>>(
  { nodes }: Cluster,
  patch: Finding | undefined,
  items: readonly Item[],
): readonly Item[] {
  if (patch === undefined) return items;
  const fix = PATCH_FIXES[patch.code] ?? null;
  const isRunning = patch.code === 'change-running';
  const replaced = nodes
    .filter(({ attributes }) => attributes.get('standby') === PATCH_STANDBY)
    .flatMap((node) => [
      endStandbyCommand(node),
      ...(isRunning ? [nodeStartAdvice(node.name)] : []),
    ]);
  return items.map((each) => {
    if (each.text === patch.text) return { ...each, fix };
    return replaced.includes(each.fix ?? '')
      ? { ...each, text: `${each.text}, because ${patch.text}`, fix }
      : each;
  });
}

export function liveMigrationFinding(subject: string, obstacle: string): Finding {
  return newFinding('resource-warning', `${subject}: ${obstacle} (${LIVE_MIGRATION})`, {
    subject,
    agentCode: LIVE_MIGRATION,
    fix: `see crm resource preflight ${subject}`,
  });
}
