/** The daemon's log: one JSON object per line in the log file, and plain lines on a terminal or in the journal. */
import { type LogSeverity, maskSecretsInMessage, type Note, wallClockNow } from '@holdfast/base';
import { maskCibQuotations, type XmlElement } from '@holdfast/cib';
import { type Logger, pino } from 'pino';
import { FailoverJournal } from '../members/failover-journal.ts';
import { LogFile, type LostLogLines } from './log-file.ts';
import { isNotable, isStderrJournal, journalLines } from './journal.ts';

const PINO_LEVEL: Readonly<Record<LogSeverity, 'debug' | 'info' | 'warn' | 'error' | 'fatal'>> = {
  debug: 'debug',
  info: 'info',
  notice: 'info',
  warning: 'warn',
  error: 'error',
  critical: 'fatal',
};

export type DaemonLog = {
  readonly write: (note: Note, data?: Readonly<Record<string, unknown>>) => void;
  /** Read-only users can open the file, so a message must not quote what the configuration hides from them. */
  readonly maskQuotationsOf: (configuration: () => XmlElement) => void;
  readonly failovers: Pick<FailoverJournal, 'lines'>;
  /** Calls the listener for every later entry. */
  readonly subscribe: (listener: (note: Note) => void) => void;
  /** Starts a new file after log rotation. */
  readonly reopen: () => void;
  /** An error message if the log file can never be created at its path. */
  readonly refusal: string | undefined;
  /** Returns a warning for the operator, or undefined if no lines are being lost. */
  readonly warning: () => string | undefined;
};

/** Opens `path` for appending. With `echo`, notable entries are also printed to stderr. */
export function openLog(path: string, node: string, echo: boolean): DaemonLog {
  const file = new LogFile(path, (lost) => lostLine(node, lost));
  const terminal = new LogFile(
    process.stderr.fd,
    (lost) => `${node}: warning: ${lostText(lost)}\n`,
  );
  const logger: Logger = pino(
    { level: 'debug', base: { node }, timestamp: () => `,"time":${wallClockNow()}` },
    file,
  );
  process.once('exit', () => {
    file.close();
    terminal.close();
  });
  const isJournal = isStderrJournal();
  const failovers = new FailoverJournal();
  const listeners: ((note: Note) => void)[] = [];
  let mask = (text: string): string => text;
  return {
    failovers,
    subscribe: (listener) => listeners.push(listener),
    maskQuotationsOf: (configuration) => {
      mask = (text) => maskCibQuotations(configuration(), text);
    },
    write: (entry, data = {}) => {
      failovers.add(entry, wallClockNow());
      for (const listener of listeners) listener(entry);
      const { severity, event, fields } = entry;
      const text = maskSecretsInMessage(mask(entry.text));
      logger[PINO_LEVEL[severity]]({ ...data, severity, event, fields }, text);
      if (echo && isNotable(entry)) {
        terminal.write(
          isJournal ? journalLines(severity, text) : `${node}: ${severity}: ${text}\n`,
        );
      }
    },
    refusal:
      file.misplaced &&
      `${path}: cannot open the log file: ${file.misplaced}; remove whatever blocks this path.`,
    reopen: () => {
      file.reopen();
    },
    warning: () => {
      const { lost } = file;
      return lost && `the log ${path} cannot be written: ${lost.why}; ${linesOf(lost)} lost so far`;
    },
  };
}

function lostLine(node: string, lost: LostLogLines): string {
  const msg = lostText(lost);
  const severity: LogSeverity = 'warning';
  return `${JSON.stringify({ level: 40, node, time: wallClockNow(), severity, event: 'log-lost', msg })}\n`;
}

function lostText(lost: LostLogLines): string {
  return `${linesOf(lost)} lost here: ${lost.why}`;
}

function linesOf({ count }: LostLogLines): string {
  return count === 1 ? '1 line was' : `${count} lines were`;
}
