/** Runs an alert program. A failure is printed as one line on stderr, which the daemon logs. */
import { ALERT_EXIT_TEMPORARY, errorMessage } from '@holdfast/base';
import { allowSlowConnections } from '@holdfast/base/connections';
import { readAlertProgramEvent, type AlertProgramEvent } from './event.ts';

export type AlertProgramInput = {
  readonly event: AlertProgramEvent;
  readonly recipient: string;
  readonly parameters: Readonly<Record<string, string | undefined>>;
};

/**
 * Response timeout. It is well below the usual alert timeout, so that the program can report an error before it is
 * killed.
 */
export const ALERT_ANSWER_MS_MAX = 20_000;

/** An error that another attempt would repeat. */
export class PermanentAlertError extends Error {}

export async function runAlertProgram(
  tell: (target: AlertProgramInput) => Promise<void>,
): Promise<void> {
  allowSlowConnections();
  const event = readAlertProgramEvent(process.env);
  const recipient = event.facts['recipient'] ?? '';
  try {
    await tell({ event, recipient, parameters: process.env });
  } catch (cause) {
    const words = errorMessage(cause instanceof Error ? causeOf(cause) : cause);
    process.stderr.write(`${words}\n`);
    const isRetried =
      process.env['HOLDFAST_ALERT_RETRY'] === 'true' && !(cause instanceof PermanentAlertError);
    // Callers other than the daemon expect 1 for every failure.
    process.exitCode = isRetried ? ALERT_EXIT_TEMPORARY : 1;
  }
}

/** Returns the root cause of an error. `fetch` throws a generic error and puts the reason in `cause`. */
function causeOf(error: Error): Error {
  return error.cause instanceof Error ? causeOf(error.cause) : error;
}
