/** Parses `holdfast.log`, which has one JSON object per line. */
import type { LogFields } from '@holdfast/base';
import type { DaemonLogLine } from '@holdfast/crm-status';
import { legacyLogFields } from './legacy-text.ts';

export type { DaemonLogLine };

/** Returns the line's fields, which versions up to 0.2.0 neither log nor send. */
export function logFieldsOf({ event, text, fields }: DaemonLogLine): LogFields {
  return fields ?? legacyLogFields(event, text);
}

/** Parses a log line, or returns undefined if it is incomplete or not a log entry. */
export function parseDaemonLogLine(line: string): DaemonLogLine | undefined {
  if (line === '') return undefined;
  let read: Readonly<Record<string, unknown>>;
  try {
    read = JSON.parse(line) as Readonly<Record<string, unknown>>;
  } catch {
    return undefined;
  }
  const { time, node, severity, event, msg, fields } = read;
  if (typeof time !== 'number' || typeof event !== 'string') return undefined;
  return {
    ...{ atMs: time, node: String(node), severity: String(severity) },
    ...{ event, text: String(msg) },
    ...(typeof fields === 'object' && fields !== null && { fields }),
  };
}
