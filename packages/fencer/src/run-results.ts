/** What the end of a device's run, and the times of requests, say about a fence. */
import type { FenceOrder, ProvenBy } from '@holdfast/fencing';
import type { FenceJob, FenceStep } from './job.ts';
import type { DeviceRunEnd } from './runs.ts';

export function noDeviceText({ target, device }: FenceOrder): string {
  return device === undefined
    ? `no fence device can fence ${target}`
    : `there is no fence device ${device}`;
}

/** The exit and the last line of what a device said. */
export function deviceRunText({ failure, code, output }: DeviceRunEnd): string {
  const words = output.trim().split('\n').at(-1) ?? '';
  return failure ?? `exit code ${code}${words === '' ? '' : ` (${words})`}`;
}

/** What a fence agent's exit means: 0 done (status: on), 2 off (status), anything else failed. */
export function deviceRunFailure(
  ended: DeviceRunEnd & { readonly step: FenceStep },
): string | undefined {
  const said = deviceRunText({ ...ended, failure: undefined });
  if (ended.step !== 'status') return ended.code === 0 ? undefined : `it failed with ${said}`;
  if (ended.code === 2) return undefined;
  if (ended.code === 0) return 'the device accepted the off command, but its status is still on';
  return `its status cannot be read: ${said}`;
}

/**
 * Requests that came after a device was asked: the target may have lived again between its "off" and
 * the order, so that what it said is no proof for them.
 */
export function lateRequests(
  { ids, askedAt, askingSince, startedAt }: FenceJob,
  by: ProvenBy,
): string[] {
  const since = by === 'watchdog' ? startedAt : askingSince;
  // Without a question it was a command's success, which counts from its end on.
  if (since === undefined) return [];
  return ids.filter((id) => (askedAt.get(id) ?? startedAt) > since);
}
