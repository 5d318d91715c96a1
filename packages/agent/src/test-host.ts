/**
 * `@holdfast/agent/test-host` provides a fake host for testing agents. Its clock advances only during sleeps, its
 * files are in memory, the test handles its commands, and node attributes work as in a cluster.
 */
import { fail, type LogSeverity, ok } from '@holdfast/base';
import type { ProcessInfo, Ran, RunOptions, TimedAgentContext } from './agent-context.ts';

/**
 * The result of a fake command, as overrides of `{ code: 0, stdout: '', stderr: '' }`. A string is used as `stdout`.
 */
export type TestHostAnswer = Partial<Ran> | string | undefined;

export type AgentTestHostOptions = {
  /** Called for every command. If it is absent or returns undefined, the command succeeds without doing anything. */
  readonly run?: (
    command: readonly string[],
    host: AgentTestHost,
    options: RunOptions,
  ) => TestHostAnswer;
  /** The host's node name. Defaults to `haone`. */
  readonly node?: string;
};

export type AgentTestHost = TimedAgentContext & {
  readonly node: string;
  readonly fileTexts: Map<string, string>;
  /**
   * The commands that were run, in order, each with its arguments joined by spaces. Node attribute commands are not
   * included.
   */
  readonly commands: string[];
  readonly logged: { readonly severity: LogSeverity; readonly text: string }[];
  /** The running processes. `launch` adds one, and any signal except 0 removes it. */
  readonly running: Map<number, ProcessInfo>;
  /** The values set through `attributes`, keyed by name and node. A promotion score is named `master-RESOURCE`. */
  readonly nodeAttributes: Map<string, Map<string, string>>;
};

const FIRST_PID = 1000;

export function createAgentTestHost(options: AgentTestHostOptions = {}): AgentTestHost {
  const { node = 'haone' } = options;
  const commands: string[] = [];
  const fileTexts = new Map<string, string>();
  const running = new Map<number, ProcessInfo>();
  const logged: { severity: LogSeverity; text: string }[] = [];
  const nodeAttributes = new Map<string, Map<string, string>>();
  let clockMs = 0;
  let lastPid = FIRST_PID;
  const host: AgentTestHost = {
    ...{ node, commands, fileTexts, running, logged, nodeAttributes },
    run: (command, more = {}) => {
      const known = attributeCommand(command, node, nodeAttributes);
      if (known !== undefined) return Promise.resolve(ranOf(known));
      commands.push(command.join(' '));
      return Promise.resolve(ranOf(options.run?.(command, host, more)));
    },
    launch: (command) => {
      commands.push(command.join(' '));
      const { failure } = ranOf(options.run?.(command, host, {}));
      if (failure !== undefined) return Promise.resolve(fail(failure));
      lastPid += 1;
      running.set(lastPid, { pid: lastPid, startTime: String(clockMs), isZombie: false });
      return Promise.resolve(ok(lastPid));
    },
    files: {
      read: (path) => Promise.resolve(fileTexts.get(path)),
      write: (path, text) => {
        fileTexts.set(path, text);
        return Promise.resolve();
      },
      remove: (path) => {
        fileTexts.delete(path);
        return Promise.resolve();
      },
    },
    processes: {
      info: (pid) => Promise.resolve(running.get(pid)),
      signal: (pid, signal) => {
        const isThere = running.has(pid);
        if (signal !== '0') running.delete(pid);
        return Promise.resolve(isThere);
      },
    },
    sleep: (ms) => {
      clockMs += ms;
      return Promise.resolve();
    },
    now: () => clockMs,
    monotonicNow: () => clockMs,
    signal: new AbortController().signal,
    log: (severity, text) => {
      logged.push({ severity, text });
    },
    stateFolder: '/run/resource-agents',
  };
  return host;
}

function ranOf(answer: TestHostAnswer): Ran {
  const given = typeof answer === 'string' ? { stdout: answer } : answer;
  return { code: 0, stdout: '', stderr: '', failure: undefined, ...given };
}

/** Formats attributes as `attrd_updater` prints them. */
function attributeLines(
  name: string,
  values: ReadonlyMap<string, string>,
  only: string | undefined,
): string {
  return [...values]
    .filter(([node]) => only === undefined || node === only)
    .map(([node, value]) => `name="${name}" host="${node}" value="${value}"\n`)
    .join('');
}

/** Simulates the commands that a context's `attributes` and `promotionScore` run. */
function attributeCommand(
  [program = '', ...words]: readonly string[],
  ownNode: string,
  attributes: Map<string, Map<string, string>>,
): TestHostAnswer {
  if (!['crm_attribute', 'attrd_updater'].includes(program)) return undefined;
  const resource = words.find((word) => word.startsWith('--promotion='))?.split('=')[1];
  const name = resource === undefined ? wordAfter(words, '--name') : `master-${resource}`;
  const node = wordAfter(words, '--node', ownNode);
  const values = attributes.get(name) ?? new Map<string, string>();
  if (!words.includes('--query')) {
    if (words.includes('--delete')) values.delete(node);
    else attributes.set(name, values.set(node, wordAfter(words, '--update')));
    return {};
  }
  if (program === 'attrd_updater')
    return attributeLines(name, values, words.includes('--all') ? undefined : node);
  const value = values.get(node);
  return value === undefined ? { code: 105, stderr: 'no such attribute' } : `${value}\n`;
}

function wordAfter(words: readonly string[], option: string, otherwise = ''): string {
  const at = words.indexOf(option);
  return (at < 0 ? undefined : words[at + 1]) ?? otherwise;
}
