/** Parses `holdfast.log`, which has one JSON object per line. */
import { isRecord, parseJson } from '@holdfast/base';
import { type DaemonLogLine, logFieldsOf } from '@holdfast/crm-status';
import { logFieldsInText } from '@holdfast/migration/log-fields';

export { type DaemonLogLine, logFieldsOf };

/** Parses a log line, or returns undefined if it is incomplete or not a log entry. */
export function parseDaemonLogLine(line: string): DaemonLogLine | undefined {
  if (line === '') return undefined;
  const read = parseJson(line);
  if (!isRecord(read)) return undefined;
  const { time, node, severity, event, msg } = read;
  if (typeof time !== 'number' || typeof event !== 'string') return undefined;
  const { fields = logFieldsInText(event, String(msg)) } = read;
  return {
    ...{ atMs: time, node: String(node), severity: String(severity) },
    ...{ event, text: String(msg) },
    ...(typeof fields === 'object' && fields !== null && { fields }),
  };
}
