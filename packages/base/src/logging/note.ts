/** Represents log messages as effects, so that transcripts and logs contain the same messages. */
import type { LogEvent } from './log-events.ts';
import type { LogFields } from './log-fields.ts';

export type LogSeverity = 'debug' | 'info' | 'notice' | 'warning' | 'error' | 'critical';

/** A log message. `event` is a stable ID that tools may match on, such as `fence-confirmed`. */
export type Note = {
  readonly kind: 'note';
  readonly severity: LogSeverity;
  readonly event: string;
  readonly text: string;
  readonly fields?: LogFields;
};

export function note(
  severity: LogSeverity,
  event: LogEvent,
  text: string,
  fields?: LogFields,
): Note {
  return { kind: 'note', severity, event, text, ...(fields && { fields }) };
}
