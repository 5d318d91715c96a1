/** The parts of a real agent's context that do not depend on its service: time, commands and the cluster's tools. */
import type { AgentContext, Performed, Ran } from '@holdfast/agent';
import { OCF } from '@holdfast/base';
import { type AgentRun, between } from '@holdfast/world';
import { drawCallFailure } from './call-faults.ts';
import { CLUSTER_COMMANDS } from './cibadmin.ts';
import { AgentPromise, drainAgents } from './realm.ts';

export type Printed = { readonly code: number; readonly stdout: string; readonly stderr: string };

/** A command that an agent has started. It is killed as soon as `isWanted` returns false. */
export type Command = {
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly isWanted: () => boolean;
  readonly exit: (result: Printed) => void;
};

export type Caller = Pick<AgentRun, 'machine' | 'isAlive' | 'after'>;

type AgentPrinted = Parameters<AgentRun['exit']>[1];

const TIMED_OUT: Ran = { code: undefined, stdout: '', stderr: '', failure: 'timed out' };
const KILLED: Ran = { ...TIMED_OUT, failure: 'killed by SIGKILL' };

/** A run that fails or hangs does so before its action or, just as often, after the action has taken effect. */
export function performWithFault(
  run: AgentRun,
  perform: (done: (result: Performed) => void) => void,
  onResult: (result: Performed) => AgentPrinted,
): void {
  const exit = (code: number, printed?: AgentPrinted): void => {
    if (run.fault === undefined) run.exit(code, printed);
    else if (run.fault === 'fails') run.exit(OCF.error);
  };
  if (run.fault !== undefined && run.machine.random.chance(1, 2)) {
    run.after(between(run.machine.random, 2, 40), exit.bind(undefined, OCF.error, undefined));
    return;
  }
  perform((result) => {
    run.after(0, () => {
      exit(result.code, { reason: result.reason, ...onResult(result) });
    });
  });
}

export function basicContext(
  run: Caller,
  name: string,
  execute: (command: Command) => void,
): Pick<AgentContext, 'run' | 'sleep' | 'now' | 'monotonicNow' | 'log' | 'stateFolder'> {
  const { machine } = run;
  const resumeAfter = (waitMs: number, resume: () => void): void => {
    run.after(waitMs, () => {
      resume();
      drainAgents();
    });
  };
  return {
    run: (words, { timeoutMs = Infinity, env = {} } = {}) =>
      new AgentPromise((resolve) => {
        const untilMs = machine.now() + timeoutMs;
        if (timeoutMs < Infinity) resumeAfter(timeoutMs, resolve.bind(undefined, TIMED_OUT));
        const kind = CLUSTER_COMMANDS.includes(words[0] ?? '') ? 'cluster' : 'programs';
        const failure = drawCallFailure(machine, kind);
        if (failure === 'before') resumeAfter(1, resolve.bind(undefined, KILLED));
        if (failure === 'before' || failure === 'hangs') return;
        execute({
          words,
          env,
          isWanted: () => run.isAlive() && machine.now() < untilMs,
          exit: (result) => {
            const ran = failure === undefined ? { ...result, failure } : KILLED;
            resumeAfter(between(machine.random, 1, 20), resolve.bind(undefined, ran));
          },
        });
      }),
    sleep: (ms) =>
      new AgentPromise((resolve) => {
        resumeAfter(ms, resolve);
      }),
    now: () => machine.wallMs(),
    monotonicNow: () => machine.now(),
    log: (_severity, text) => {
      machine.log(`${name} agent: ${text}`);
    },
    stateFolder: '/run',
  };
}
