/** Selects the fencing events for status output, newest first. */
import type { FenceRecord } from '@holdfast/ipc';
import { statusTimeText } from '@holdfast/status';
import type { CrmMonSection } from './sections.ts';

export type FenceEvent = {
  readonly fence: FenceRecord;
  readonly state: 'failed' | 'pending' | 'success';
};

const SECTION_OF: Readonly<Record<FenceEvent['state'], CrmMonSection>> = {
  failed: 'fencing-failed',
  pending: 'fencing-pending',
  success: 'fencing-succeeded',
};

/** Returns the operations in Pacemaker's terms, which have no state for a withdrawn operation. */
export function fenceEventsOf(fences: readonly FenceRecord[]): FenceEvent[] {
  return fences.flatMap((fence): readonly FenceEvent[] => {
    const { state } = fence;
    if (state === 'withdrawn') return [];
    return [{ fence, state: state === 'done' ? 'success' : state }];
  });
}

export function crmMonFenceEvents(
  fences: readonly FenceRecord[],
  shown: ReadonlySet<CrmMonSection>,
): readonly FenceEvent[] {
  return fenceEventsOf(fences)
    .filter(({ state }) => shown.has(SECTION_OF[state]))
    .sort((a, b) => b.fence.startedAtMs - a.fence.startedAtMs);
}

const PAST: Readonly<Record<string, string>> = {
  reboot: 'reboot',
  off: 'turning off',
  on: 'turning on',
};

export function crmMonFenceLine({ fence, state }: FenceEvent): string {
  const { action, target, origin, endedAtMs, detail } = fence;
  const what = `${PAST[action] ?? action} of ${target}`;
  const who = `client=holdfastd, origin=${origin}`;
  if (state === 'pending' || endedAtMs === null) return `${what} pending: ${who}`;
  const at = `'${statusTimeText(new Date(endedAtMs))}'`;
  if (state === 'success')
    return `${what} successful: delegate=${origin}, ${who}, last-successful=${at}`;
  const why = detail === '' ? '' : ` (${detail})`;
  return `${what} failed${why}: delegate=${origin}, ${who}, last-failed=${at}`;
}
