/** Converts a process's exit status into an operation result for the history (C1.6). */
import { unknownStateOutcome } from '@holdfast/agent';
import { epochMs, milliseconds, OCF, wallClockNow } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { ChildEnd } from './process/child.ts';
import { printableLine } from './output/printable-text.ts';

export const AGENT_RUNNER_EXIT_CODES = OCF;

const KNOWN: ReadonlySet<number> = new Set(
  Object.values(OCF).filter((code) => code !== OCF.pending),
);
const PREFIX = 'ocf-exit-reason:';
/** Maximum length of an exit reason. A reason should be a single sentence, and it is sent to every member. */
export const REASON_MAX = 1000;

/**
 * Errors that explain why a program could not be executed (C1.2.4). Any other error implies nothing about the agent.
 */
const MAY_NOT: ReadonlySet<string> = new Set(['EACCES', 'EPERM']);
const IS_NO_PROGRAM: ReadonlySet<string> = new Set([
  ...['ENOENT', 'ENOEXEC', 'ENOTDIR', 'EISDIR', 'EINVAL', 'ELOOP'],
]);

/** The C library's signal descriptions, as they appear in operation histories. */
const SIGNALS: Readonly<Record<string, string>> = {
  SIGHUP: 'Hangup',
  SIGINT: 'Interrupt',
  SIGQUIT: 'Quit',
  SIGILL: 'Illegal instruction',
  SIGTRAP: 'Trace/breakpoint trap',
  SIGABRT: 'Aborted',
  SIGBUS: 'Bus error',
  SIGFPE: 'Floating point exception',
  SIGKILL: 'Killed',
  SIGUSR1: 'User defined signal 1',
  SIGSEGV: 'Segmentation fault',
  SIGUSR2: 'User defined signal 2',
  SIGPIPE: 'Broken pipe',
  SIGALRM: 'Alarm clock',
  SIGTERM: 'Terminated',
};

/** Maps an exit code of an agent class to an OCF exit code. */
type CodeReader = (code: number) => number;

export const ocfScriptExitCode: CodeReader = (code) =>
  KNOWN.has(code) ? code : AGENT_RUNNER_EXIT_CODES.error;

/** Maps an LSB status code. Codes 1, 2 and 3 all mean "not running" (C1.6.1). */
export const lsbStatusCode: CodeReader = (code) => {
  if (code === 0) return AGENT_RUNNER_EXIT_CODES.ok;
  if (code <= 3) return AGENT_RUNNER_EXIT_CODES.notRunning;
  if (code === 150) return AGENT_RUNNER_EXIT_CODES.notInstalled;
  return code === 151 ? AGENT_RUNNER_EXIT_CODES.noPrivilege : AGENT_RUNNER_EXIT_CODES.error;
};

export const lsbCode: CodeReader = (code) => (code <= 7 ? code : AGENT_RUNNER_EXIT_CODES.error);

/** Returns the operation result for a finished process. `path` names the program in error messages. */
export function agentRunResult(ended: ChildEnd, read: CodeReader, path = ''): OperationResult {
  const { how, stderr } = ended;
  const base = {
    output: outputOf(ended),
    startedAt: epochMs(ended.startedAt),
    execMs: milliseconds(Math.round(ended.execMs)),
  };
  switch (how.kind) {
    case 'exited':
      return { ...base, rc: read(how.code), status: 'done', reason: exitReason(stderr) };
    case 'signalled':
      return {
        ...base,
        rc: AGENT_RUNNER_EXIT_CODES.error,
        status: 'error',
        reason: `Resource agent interrupted by ${SIGNALS[how.signal] ?? how.signal} signal`,
      };
    case 'killed':
      return {
        ...base,
        rc: AGENT_RUNNER_EXIT_CODES.error,
        status: 'error',
        reason: 'the agent was killed',
      };
    case 'not-started':
      return { ...base, ...notStarted(how.errno, path) };
  }
}

/** After a failure, both streams are used, because init scripts often print their error messages on stdout. */
function outputOf({ how, stdout, stderr }: ChildEnd): string {
  if (stdout === '' || stderr === '') return stdout + stderr;
  return how.kind === 'exited' && how.code === 0 ? stderr : `${stdout.trimEnd()}\n${stderr}`;
}

function notStarted(
  errno: string,
  path: string,
): Pick<OperationResult, 'rc' | 'status' | 'reason' | 'isUnknown'> {
  const what = 'Child process was unable to execute file';
  if (MAY_NOT.has(errno)) {
    const reason = `${what} ${path}: ${errno}; make it executable (chmod +x)`;
    return { rc: AGENT_RUNNER_EXIT_CODES.noPrivilege, status: 'done', reason };
  }
  if (IS_NO_PROGRAM.has(errno)) {
    const reason = `${what} ${path}: ${errno}; its first line must name an interpreter that exists on this host`;
    return { rc: AGENT_RUNNER_EXIT_CODES.notInstalled, status: 'done', reason };
  }
  // The host ran out of memory, processes or file descriptors.
  return {
    rc: AGENT_RUNNER_EXIT_CODES.error,
    status: 'error',
    reason: `${what} ${path}: ${errno}`,
    ...(/^E(AGAIN|MFILE|NFILE|NOMEM)$/.test(errno) && { isUnknown: true }),
  };
}

/** Replaces the failure of a recurring monitor that could not examine its resource. Other operations still fail. */
export function withLastKnownRole(op: Operation, result: OperationResult): OperationResult {
  const { code: rc, warnings } = unknownStateOutcome(
    { task: op.task, interval: `${op.intervalMs}`, role: op.parameters['CRM_meta_role'] },
    result.reason,
  );
  return warnings === undefined ? result : { ...result, rc, status: 'done', reason: '', warnings };
}

/** Returns the rest of the line after the last `ocf-exit-reason:` in the agent's stderr (C1.5.4). */
function exitReason(stderr: string): string {
  const at = stderr.lastIndexOf(PREFIX);
  if (at < 0) return '';
  const [line = ''] = stderr.slice(at + PREFIX.length).split('\n', 1);
  return printableLine(line, REASON_MAX);
}

/** Returns a result for an operation whose agent was not run. */
export function agentResultWithoutRun(
  rc: number,
  status: OperationResult['status'],
  reason: string,
): OperationResult {
  const startedAt = wallClockNow();
  return { rc, status, reason, output: '', startedAt, execMs: milliseconds(0) };
}

export function agentNotInstalledResult(reason: string): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.notInstalled, 'not-installed', reason);
}
