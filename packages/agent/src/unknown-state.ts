/**
 * The third result of a monitor: the state of the resource is not known. A recurring monitor then repeats the role for
 * which it was scheduled, with a warning. Every other action fails, because "stopped" would allow a second instance.
 */
import { errorMessage, isOwnLimitError } from '@holdfast/base';
import type { AgentContext } from './agent-context.ts';
import { failed, type Outcome, promoted, success, type Warning, withWarnings } from './outcome.ts';

/** An action throws this if it cannot examine the resource, for example because a query's output is not understood. */
export class UnknownStateError extends Error {}

export function unknownStateWarning(message: string): Warning {
  return { code: 'monitor-unknown', message };
}

/** Returns the outcome of an action that cannot tell the state. The other fields are the operation's meta-attributes. */
export function unknownStateOutcome(
  { task, interval, role = '' }: Readonly<Record<string, string | undefined>>,
  reason: string,
): Outcome {
  if (task !== 'monitor' || !(Number(interval) > 0) || /^stopped$/i.test(role))
    return failed(reason);
  const last = /^(promoted|master)$/i.test(role) ? promoted : success;
  return withWarnings(last, [unknownStateWarning(reason)]);
}

export function outcomeOfException(
  task: string,
  meta: Readonly<Record<string, string>>,
  cause: unknown,
): Outcome {
  return cause instanceof UnknownStateError || isOwnLimitError(cause)
    ? unknownStateOutcome({ ...meta, task }, errorMessage(cause))
    : failed(errorMessage(cause));
}

/** Returns a `run` that rejects if the host cannot start a process, so that no caller blames the resource for that. */
export function rejectingOwnLimits(run: AgentContext['run']): AgentContext['run'] {
  return async (...args) => {
    const ran = await run(...args);
    if (ran.isOwnLimit === true) throw new UnknownStateError(ran.failure);
    return ran;
  };
}
