/** Lines of `holdfast.log`: one JSON object each. */
import type { LogFields } from '@holdfast/base';
import { legacyLogFields } from './legacy-text.ts';

export type DaemonLogLine = {
  readonly atMs: number;
  /** Whose log it is. */
  readonly node: string;
  readonly severity: string;
  /** What tools know it by: `fence-confirmed`. */
  readonly event: string;
  readonly text: string;
  /** Read these through `logFieldsOf`: versions up to 0.2.0 neither log nor send them. */
  readonly fields?: LogFields;
};

export function logFieldsOf({ event, text, fields }: DaemonLogLine): LogFields {
  return fields ?? legacyLogFields(event, text);
}

/** Undefined: it is none, or half of one. */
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
