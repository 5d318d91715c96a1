/** The last step of a rehearsal with power cycles. The daemon takes it, because the user's session has ended by then. */
import { errorMessage } from '@holdfast/base';
import type { SafeFenceDelay } from '@holdfast/fencing';
import { delayText, SET_DELAY_COMMAND } from '@holdfast/findings/producers';
import type { RehearsalRequest } from '@holdfast/ipc';
import type { RehearsalContext } from './context.ts';
import { Supervisor } from './supervisor.ts';

/** Offers or sets the shortest safe fencing delay, and returns the remarks for the result. */
export async function reviewFenceDelay(
  context: RehearsalContext,
  { powerCycle, setDelay = false }: RehearsalRequest,
): Promise<readonly string[]> {
  const delay = powerCycle ? context.fenceDelay() : undefined;
  if (delay === undefined) return setDelay ? ['the fencing delays stay as configured'] : [];
  const { configuredMs, shortestMs, risk } = delay;
  const before = delayText(configuredMs);
  if (shortestMs === null)
    return setDelay
      ? ['the fencing delay was NOT changed: a level has not been measured (see crm fence race)']
      : [];
  // To outlast the timeout of a first level, the delay may need a minute. That is the user's decision.
  if (shortestMs >= configuredMs && risk === null)
    return setDelay ? [`the fencing delay of ${before} cannot be shortened`] : [];
  const change = `from ${before} to ${delayText(shortestMs)}`;
  return [
    setDelay
      ? await changeDelay(context, delay, change)
      : `${SET_DELAY_COMMAND} would change the fencing delay ${change}`,
  ];
}

async function changeDelay(
  context: RehearsalContext,
  delay: SafeFenceDelay,
  change: string,
): Promise<string> {
  try {
    await context.setFenceDelay(delay);
  } catch (cause) {
    // The failover has been proven all the same.
    return `the fencing delay was NOT changed: ${errorMessage(cause)}`;
  }
  const step = `changed the fencing delay ${change}`;
  await context.report(step);
  await new Supervisor(context).untilIdle();
  return step;
}
