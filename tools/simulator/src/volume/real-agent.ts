/** Runs the real ocf:holdfast:volume on a simulated host, with the simulated DRBD and the product's cluster commands. */
import type { AgentContext, Ran } from '@holdfast/agent';
import { fail, InvariantError, OCF } from '@holdfast/base';
import type { CommandResult } from '@holdfast/simulated-drbd';
import { type AgentRun, between } from '@holdfast/world';
import { agentRealm } from './agent-realm.ts';
import { DRBD_RESOURCE } from './constraint.ts';
import type { Replica } from './replica.ts';

type Call = {
  readonly replica: Replica;
  readonly isWanted: () => boolean;
  readonly exit: (result: CommandResult) => void;
};

const TIMED_OUT: Ran = { code: undefined, stdout: '', stderr: '', failure: 'timed out' };
const NOT_SIMULATED = 99;
const TEST_READ_MS = { healthy: 1, failing: 1, slow: 4000, hanging: undefined };

/** A run that fails or hangs does so before its action or, just as often, after the action has taken effect. */
export function runRealAgent(run: AgentRun, replica: Replica): void {
  const { resource, task } = run.op;
  const parameters = { ...run.op.parameters, drbd_resource: DRBD_RESOURCE };
  const { perform, drain } = agentRealm();
  const exit = (code: number, reason: string): void => {
    if (run.fault === undefined) run.exit(code, { reason });
    else if (run.fault === 'fails') run.exit(OCF.error);
  };
  if (run.fault !== undefined && run.machine.random.chance(1, 2)) {
    run.after(between(run.machine.random, 2, 40), exit.bind(undefined, OCF.error, ''));
    return;
  }
  perform(
    ({ code, reason }) => {
      run.after(0, () => {
        updateService(run, code);
        exit(code, reason);
      });
    },
    { resource, task, parameters },
    contextOf(run, replica),
  );
  drain();
}

function updateService({ services, op: { resource, task } }: AgentRun, code: number): void {
  // An instance without a disk runs although DRBD is down.
  if (code === OCF.ok && task === 'start') services.activate(resource, true);
  if (code === OCF.ok && task === 'stop') services.deactivate(resource);
  const service = services.get(resource);
  const isRunning = code === OCF.ok || code === OCF.promoted;
  if (service !== undefined && isRunning && (task === 'start' || task === 'monitor'))
    service.isHealthy = true;
}

function contextOf(run: AgentRun, replica: Replica): AgentContext {
  const { Promise: AgentPromise, drain } = agentRealm();
  const { host, files } = replica;
  const resumeAfter = (waitMs: number, resume: () => void): void => {
    run.after(waitMs, () => {
      resume();
      drain();
    });
  };
  return {
    run: (words, { timeoutMs = Infinity } = {}) =>
      new AgentPromise((resolve) => {
        const untilMs = host.now() + timeoutMs;
        if (timeoutMs < Infinity) resumeAfter(timeoutMs, resolve.bind(undefined, TIMED_OUT));
        execute(words, {
          replica,
          isWanted: () => run.isAlive() && host.now() < untilMs,
          exit: (result) => {
            if (result.code === NOT_SIMULATED) throw new InvariantError(result.stderr);
            resumeAfter(
              between(host.random, 1, 20),
              resolve.bind(undefined, { ...result, failure: undefined }),
            );
          },
        });
      }),
    sleep: (ms) =>
      new AgentPromise((resolve) => {
        resumeAfter(ms, resolve);
      }),
    files: {
      read: (path) => AgentPromise.resolve(files.get(path)),
      write: (path, text) => AgentPromise.resolve(void files.set(path, text)),
      remove: (path) => AgentPromise.resolve(void files.delete(path)),
    },
    launch: () => AgentPromise.resolve(fail('processes are not simulated')),
    processes: {
      info: () => AgentPromise.resolve(undefined),
      signal: () => AgentPromise.resolve(false),
    },
    now: () => host.wallMs(),
    monotonicNow: () => host.now(),
    log: (_severity, text) => {
      host.log(`volume agent: ${text}`);
    },
    stateFolder: '/run',
  };
}

/** The command starts in an event of its own, so that the agent cannot catch a violated invariant. */
function execute(words: readonly string[], { replica, isWanted, exit }: Call): void {
  const [program = ''] = words;
  const isTestRead = program === 'flock';
  const waitMs = isTestRead ? TEST_READ_MS[replica.condition] : 0;
  if (waitMs === undefined) return;
  replica.host.later(waitMs, () => {
    if (program.startsWith('drbd')) replica.execute(words, exit);
    else if (['cibadmin', 'crm_attribute', 'crm_node', 'attrd_updater'].includes(program))
      replica.cibadmin.execute(words, isWanted, exit);
    else {
      const stdout =
        isTestRead && replica.condition !== 'failing' ? '' : query(words.join(' '), replica);
      exit({ code: stdout === undefined ? 1 : 0, stdout: stdout ?? '', stderr: '' });
    }
  });
}

/** Returns the output of a command, or undefined if it fails. */
function query(line: string, replica: Replica): string | undefined {
  if (line === 'cat /proc/drbd') return replica.readProc();
  if (line === 'uname -n') return replica.host.name;
  return line.startsWith('test -e /dev/') ? '' : undefined;
}
