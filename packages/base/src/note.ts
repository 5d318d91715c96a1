/** A log message as an effect, so that transcripts and logs have the same ones. */
import type { LogFields } from './log-fields.ts';

export type LogSeverity = 'debug' | 'info' | 'notice' | 'warning' | 'error' | 'critical';

/** One sentence for the log. `event` is a stable id that tools may match on: `fence-confirmed`. */
export type Note = {
  readonly kind: 'note';
  readonly severity: LogSeverity;
  readonly event: string;
  readonly text: string;
  readonly fields?: LogFields;
};

export function note(severity: LogSeverity, event: string, text: string, fields?: LogFields): Note {
  return { kind: 'note', severity, event, text, ...(fields && { fields }) };
}
