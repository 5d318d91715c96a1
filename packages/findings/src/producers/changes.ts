/** The findings about running and unfinished changes to the hosts, and about live migrations. */
import { LIVE_MIGRATION } from '@holdfast/base';
import type { Finding } from '@holdfast/ipc';
import type { ReportEntry } from '@holdfast/ipc/reports';
import { type Cluster, endStandbyCommand } from '@holdfast/status';
import { nodeStartAdvice } from './nodes.ts';
import { PATCH_KIND } from '../conditions.ts';
import { newFinding } from '../finding.ts';

/** `crm node standby` writes `on`, so this value shows that no administrator has asked for the standby since. */
export const PATCH_STANDBY = 'yes';

/** `fix` names the commands that end the change. */
export function changeFinding(change: ReportEntry<'changes'>, fix: string): Finding {
  const { kind, subject, running, place = '', consequence = '' } = change;
  const details = { subject, sinceMs: change.startedAtMs, change: kind };
  if (running !== undefined) {
    const follow = kind === PATCH_KIND ? 'crm cluster patch --status' : null;
    return newFinding('change-running', running, { ...details, fix: follow });
  }
  const name = kind.startsWith('cluster ') ? kind : `${kind} for ${subject}`;
  const text = `crm ${name} is unfinished${place && `; it ended at ${place}`}${consequence && `; ${consequence}`}`;
  return newFinding('change-unfinished', text, { ...details, fix });
}

/** Returns the finding about the running or unfinished patch itself. */
export function patchFinding(findings: readonly Finding[]): Finding | undefined {
  return findings.find(({ code, change }) => change === PATCH_KIND && code.startsWith('change-'));
}

type Problem = Pick<Finding, 'text' | 'fix' | 'change'>;

/**
 * Names the patch among `reported` as the reason for its standby and its reboot. The usual advice, to bring the node
 * online or to start it, would end a running patch, or put a half-updated node into service.
 */
export function withPatchAdvice<Each extends Problem>(
  problems: readonly Each[],
  reported: readonly Finding[],
  readCluster: () => Cluster,
): Each[] {
  const patch = patchFinding(reported);
  if (patch === undefined) return [...problems];
  const replaced = readCluster()
    .nodes.filter(({ attributes }) => attributes.get('standby') === PATCH_STANDBY)
    .flatMap((node) => [
      endStandbyCommand(node),
      ...(patch.code === 'change-running' ? [nodeStartAdvice(node.name)] : []),
    ]);
  return problems.map((each) =>
    each.fix !== null && replaced.includes(each.fix)
      ? { ...each, text: `${each.text}, because ${patch.text}`, fix: patch.fix, change: PATCH_KIND }
      : each,
  );
}

export function liveMigrationFinding(subject: string, obstacle: string): Finding {
  return newFinding('resource-warning', `${subject}: ${obstacle} (${LIVE_MIGRATION})`, {
    subject,
    agentCode: LIVE_MIGRATION,
    fix: `see crm resource preflight ${subject}`,
  });
}
