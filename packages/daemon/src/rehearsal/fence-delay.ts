/** The last step of a rehearsal with power cycles. The daemon takes it, because the user's session has ended by then. */
import { errorMessage } from '@holdfast/base';
import type { RehearsalRequest } from '@holdfast/ipc';
import { delayText, SET_DELAY_COMMAND } from '../readiness/fence-delay.ts';
import type { RehearsalContext } from './context.ts';
import { Supervisor } from './supervisor.ts';

/** Offers or sets the shortest safe fencing delay, and returns the remarks for the result. */
export async function reviewFenceDelay(
  context: RehearsalContext,
  { powerCycle, setDelay = false }: RehearsalRequest,
): Promise<readonly string[]> {
  const delay = powerCycle ? context.fenceDelay() : undefined;
  if (delay === undefined) return setDelay ? ['the nodes need no fencing delay'] : [];
  const { configuredMs, shortestMs } = delay;
  const before = delayText(configuredMs);
  if (shortestMs === configuredMs && delay.risk === null) return setDelay ? [`the fencing delay remains ${before}`] : [];
  const after = delayText(shortestMs ?? 0);
  if (!setDelay)
    return shortestMs === null
      ? []
      : [`the shortest safe fencing delay was ${after} instead of ${before} (${SET_DELAY_COMMAND})`];
  try {
    await context.setFenceDelay(delay);
  } catch (cause) {
    // The failover has been proven all the same.
    return [`the fencing delay was NOT changed: ${errorMessage(cause)}`];
  }
  const step = `changed the fencing delay from ${before} to ${after}`;
  await context.report(step);
  await new Supervisor(context).untilIdle();
  return [step];
}
