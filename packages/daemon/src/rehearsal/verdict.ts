/** Adds the last rehearsal to the readiness. A successful start is no proof if clients could not use the service. */
import type { FailoverReadiness, UnprovenStep } from '@holdfast/ipc';
import type { RehearsalRecord } from './record.ts';

export function withRehearsal<Verdict extends Omit<FailoverReadiness, 'isCurrent' | 'overrides'>>(
  verdict: Verdict,
  { leader, last, failedCycles }: Pick<RehearsalRecord, 'leader' | 'last' | 'failedCycles'>,
): Verdict {
  const known = last === null ? verdict : { ...verdict, rehearsal: last };
  const about = { subject: 'rehearsal', nodes: verdict.nodes.map(({ node }) => node) };
  const steps: UnprovenStep[] = [];
  if (leader !== null)
    steps.push({ ...about, code: 'rehearsing', text: 'a rehearsal is in progress', fix: null });
  if (last?.isGood === false)
    steps.push({
      ...about,
      code: 'rehearsal-failed',
      text: `the last rehearsal failed: ${last.text}`,
      fix: `crm cluster rehearse${failedCycles.length > 0 ? ' --power-cycle' : ''}`,
    });
  if (steps.length === 0 || verdict.nodes.length === 0) return known;
  return { ...known, isProven: false, unproven: [...steps, ...verdict.unproven] };
}
