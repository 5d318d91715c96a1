/** Formats the messages on standard error, which is either a terminal or systemd's journal. */
import { fstatSync } from 'node:fs';
import type { LogSeverity, Note } from '@holdfast/base';

const SYSLOG_PRIORITY: Readonly<Record<LogSeverity, number>> = {
  debug: 7,
  info: 6,
  notice: 5,
  warning: 4,
  error: 3,
  critical: 2,
};

const ROLE_CHANGES: readonly string[] = ['start', 'stop', 'promote', 'demote', 'migrate_from'];

/** Completed role changes are included, because a service would otherwise seem to stay down after a failure. */
export function isNotable({ severity, event, fields }: Note): boolean {
  if (event === 'op-done') return ROLE_CHANGES.includes(fields?.operation?.task ?? '');
  return SYSLOG_PRIORITY[severity] <= SYSLOG_PRIORITY.notice;
}

/** The variable is inherited, so it counts only if it identifies this process's stream; see systemd.exec(5). */
export function isStderrJournal(): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(process.stderr.fd);
  return stream === `${dev}:${ino}`;
}

/** Gives every line a priority, so that text from an agent cannot choose its own. */
export function journalLines(severity: LogSeverity, text: string): string {
  return text
    .split(/[\n\0]/)
    .map((line) => `<${SYSLOG_PRIORITY[severity]}>${line}\n`)
    .join('');
}
