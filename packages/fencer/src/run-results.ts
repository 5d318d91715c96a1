/** Interprets the results of device runs and the timing of fencing requests. */
import type { CallId } from '@holdfast/base';
import type { FenceOrder, ProvenBy } from '@holdfast/fencing';
import type { FenceJob, FenceStep } from './job.ts';

export const FENCE_DEVICE_TIMED_OUT = 'it did not respond in time';

export type DeviceRunEnd = {
  readonly call: CallId;
  readonly code: number;
  readonly output: string;
  /** Set if the run produced no result, with the reason. */
  readonly failure: string | undefined;
};

export function noDeviceText({ target, device }: FenceOrder): string {
  return device === undefined
    ? `no fence device can fence ${target}`
    : `there is no fence device ${device}`;
}

/** Describes a run by its exit code and the last line of its output. */
export function deviceRunText({ failure, code, output }: DeviceRunEnd): string {
  const words = output.trim().split('\n').at(-1) ?? '';
  return failure ?? `exit code ${code}${words === '' ? '' : ` (${words})`}`;
}

/**
 * Returns the failure message, or undefined if the step succeeded. A fence agent exits with 0 for success (status:
 * on), 2 for status off, and anything else for failure.
 */
export function deviceRunFailure(
  ended: DeviceRunEnd & { readonly step: FenceStep },
): string | undefined {
  const said = deviceRunText({ ...ended, failure: undefined });
  if (ended.step !== 'status') return ended.code === 0 ? undefined : `it failed with ${said}`;
  if (ended.code === 2) return undefined;
  if (ended.code === 0)
    return 'the device accepted the off command, but still reports that the power is on';
  return `its status cannot be read: ${said}`;
}

/**
 * Returns the requests that arrived after the status queries began. The target may have restarted between the "off"
 * response and such a request, so that response does not count as confirmation for the request.
 */
export function lateRequests(
  { ids, askedAt, askingSince, startedAt }: FenceJob,
  by: ProvenBy,
): string[] {
  const since = by === 'watchdog' ? startedAt : askingSince;
  // Without a status query, the success of the command serves as the confirmation, which is valid as of the time the
  // command completed.
  if (since === undefined) return [];
  return ids.filter((id) => (askedAt.get(id) ?? startedAt) > since);
}
