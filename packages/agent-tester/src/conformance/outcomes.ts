/** Describes how an agent call ended, and finds problems that apply to any action. */
import { formatDuration, OCF, ocfExitCodeText } from '@holdfast/base';
import { type CheckFindings, checkAdvice, checkFault, NO_FINDINGS } from './findings.ts';
import type { TestCall, TestCallEnd } from './protocol.ts';

/** Hints for the exit codes of a shell that could not run a command. */
const SHELL_HINTS: ReadonlyMap<number, string> = new Map([
  [126, '; a command that it runs is not executable'],
  [127, '; a command that it runs was not found in the PATH that the cluster gives to agents'],
]);

const TOO_LONG: Readonly<Record<string, string>> = {
  start: 'run the service in the background',
  stop: 'send SIGKILL if SIGTERM has no effect',
  monitor: 'set a timeout on its requests to the service',
  demote:
    'set a timeout on its requests to the service and kill the service if it does not respond',
};

/** An action that takes more than this fraction of its timeout is reported as slow. */
const SLOW_PART = 0.5;

const REASON = 'ocf-exit-reason:';
/**
 * Matches lines that are not error messages: log output, which agents send to stderr if there is no syslog, and
 * metadata XML.
 */
const OTHER_LINE = /\b(?:INFO|DEBUG): |^\s*</;
const SAID_MAX = 200;

export function exitCodeOfCall({ how }: TestCallEnd): number | undefined {
  return how.kind === 'exited' ? how.code : undefined;
}

/** Describes how a call ended, for example `exited with 1 (error), saying "no such file"`. */
export function describeCallEnd(end: TestCallEnd | undefined): string {
  if (end?.how.kind !== 'exited') return 'did not exit normally';
  const { code } = end.how;
  const said = code === OCF.ok ? '' : agentWords(end);
  return `exited with ${code} (${ocfExitCodeText(code) ?? 'unknown'})${said === '' ? '' : `, saying "${said}"`}`;
}

/** Returns all exit reasons that the agent printed. */
export function agentReasons({ stderr }: TestCallEnd): readonly string[] {
  const lines = stderr.split('\n').filter((line) => line.startsWith(REASON));
  return lines.map((line) => line.slice(REASON.length).trim());
}

/** Returns the agent's exit reason or, if there is none, the last line of its output. */
export function agentWords({ stdout, stderr }: TestCallEnd): string {
  const at = stderr.lastIndexOf(REASON);
  const text = at < 0 ? stderr || stdout : stderr.slice(at + REASON.length);
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !OTHER_LINE.test(line));
  const words = (at < 0 ? lines.at(-1) : lines[0])?.trim() ?? '';
  return words.length > SAID_MAX ? `${words.slice(0, SAID_MAX)}…` : words;
}

/** Returns the problems of a call that apply to any action, such as a timeout or an invalid exit code. */
export function findCallFaults(call: TestCall, end: TestCallEnd): CheckFindings {
  const { action, timeoutMs } = call;
  const limit = formatDuration(timeoutMs);
  switch (end.how.kind) {
    case 'timed-out': {
      const way = TOO_LONG[action];
      const hint = way === undefined ? '' : `${way}, or `;
      return checkFault(
        `${action} did not finish within ${limit}: ${hint}raise its timeout in the metadata`,
      );
    }
    case 'signalled':
      return checkFault(
        `${action} was killed by ${end.how.signal}: find out which process sends that signal`,
      );
    case 'not-started':
      return checkFault(whyNotStarted(end.how.errno));
    case 'exited': {
      const { code } = end.how;
      if (ocfExitCodeText(code) === undefined) {
        const hint = SHELL_HINTS.get(code) ?? '';
        return checkFault(
          `${action} exited with ${code}, which is not a valid OCF exit code (0 to 9)${hint}${quoted(end)}`,
        );
      }
      if (end.tookMs <= timeoutMs * SLOW_PART) return NO_FINDINGS;
      const took = formatDuration(end.tookMs);
      return checkAdvice(
        `${action} took ${took} of its ${limit} timeout: raise the timeout in the metadata, because the action will take longer on a busy host`,
      );
    }
  }
}

/** Errors that a shell reports while running the agent, each with a suggested fix. */
const SCRIPT_ERRORS: readonly (readonly [RegExp, string])[] = [
  [
    /unexpected operator|too many arguments|(?:unary|binary) operator expected/,
    'quote each variable on that line with "…", because it may be empty or contain spaces',
  ],
  [/not found$/, 'install that command, or avoid using it'],
  [
    /unbound variable|parameter not set/,
    "set the variable first, because the cluster does not pass on a user's environment",
  ],
  [
    /integer expression expected|integer expected|[Ii]llegal number|[Ss]yntax error|[Bb]ad substitution/,
    'fix that line',
  ],
];

/** Returns the shell errors in the agent's script, which an exit code of 0 or 7 may hide. */
export function findScriptErrors({ stderr }: TestCallEnd): readonly string[] {
  return [...stderr.matchAll(/^(\S+): (?:line )?(\d+): (.+)$/gm)].flatMap(
    ([, file = '', line = '', said = '']) => {
      const way = SCRIPT_ERRORS.find(([pattern]) => pattern.test(said))?.[1];
      if (way === undefined) return [];
      return [`line ${line} of ${file.replace(/.*\//, '')} reports "${said}": ${way}`];
    },
  );
}

function quoted(end: TestCallEnd): string {
  const said = agentWords(end);
  return said === '' ? '' : `: "${said}"`;
}

function whyNotStarted(errno: string): string {
  if (errno === 'EACCES' || errno === 'EPERM')
    return 'the agent is not executable: run chmod +x on it';
  if (errno === 'ENOENT' || errno === 'ENOEXEC')
    return 'the agent cannot be started: its first line must name an interpreter on this host, such as #!/bin/sh';
  return `the agent cannot be started: ${errno}`;
}
