/** Runs the service agent against real processes, in a temporary directory. */
import { spawn } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AgentContext, hostAgentContext, type Outcome } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Test } from 'tap';
import { agent } from '#src/agent.js';

type Parameters = Readonly<Record<string, string>>;

export type RealHost = {
  readonly directory: string;
  readonly context: AgentContext;
  /** A `sleep` command that no other test runs. */
  readonly sleep: string;
  readonly script: (text: string) => string;
  readonly perform: (task: string, parameters: Parameters, resource?: string) => Promise<Outcome>;
  /** Starts a shell command outside the agent. */
  readonly byHand: (command: string, env?: Parameters) => number;
  readonly sleepers: () => readonly number[];
  readonly waitForSleepers: (count: number) => Promise<readonly number[]>;
  readonly keeper: () => number;
  readonly log: () => string;
};

let hostCount = 0;

/** `hidden` matches paths that appear missing to the agent, such as cgroups or Perl. */
export function realHost(t: Test, hidden = /^$/): RealHost {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-service-'));
  chmodSync(directory, 0o777);
  const stateFolder = join(directory, 'state');
  mkdirSync(stateFolder);
  hostCount += 1;
  const seconds = `600.${process.pid}${String(hostCount).padStart(3, '0')}`;
  const real = hostAgentContext(processHost, {
    env: process.env,
    stateFolder,
    log: () => undefined,
  });
  const { system } = real;
  if (system === undefined) throw new Error('the host has no system access');
  const context: AgentContext = {
    ...real,
    system: {
      ...system,
      read: (path) => (hidden.test(path) ? undefined : system.read(path)),
      stat: (path) => (hidden.test(path) ? Promise.resolve(undefined) : system.stat(path)),
    },
  };
  const used = new Map<string, Parameters>();
  const perform: RealHost['perform'] = (task, parameters, resource = 'web') => {
    used.set(resource, parameters);
    return agent.perform({ task, resource, parameters }, context);
  };
  const sleepers = (): readonly number[] =>
    readdirSync('/proc')
      .map(Number)
      .filter((pid) => system.read(`/proc/${pid}/cmdline`)?.endsWith(`sleep\0${seconds}\0`));
  t.teardown(async () => {
    for (const [resource, parameters] of used)
      await perform('stop', { ...parameters, stop_timeout: '0' }, resource);
    for (const pid of sleepers()) await context.processes.signal(pid, 'SIGKILL');
    rmSync(directory, { recursive: true });
  });
  let scriptCount = 0;
  const logFile = join(stateFolder, 'web.service.log');
  return {
    ...{ directory, context, perform, sleepers },
    sleep: `sleep ${seconds}`,
    script: (text) => {
      scriptCount += 1;
      const path = join(directory, `script-${scriptCount}`);
      writeFileSync(path, text.startsWith('#!') ? text : `#!/bin/sh\n${text}\n`, { mode: 0o755 });
      return path;
    },
    byHand: (command, env = {}) => {
      const child = spawn('sh', ['-c', command], {
        stdio: 'ignore',
        env: { ...process.env, ...env },
      });
      child.unref();
      return child.pid ?? 0;
    },
    waitForSleepers: async (count) => {
      await eventually(`${count} sleep processes`, () => sleepers().length === count || sleepers());
      return sleepers();
    },
    keeper: () => {
      const file = readdirSync(stateFolder).find((name) => name.endsWith('.keeper')) ?? '';
      return Number(/^keeper (\d+)/m.exec(readFileSync(join(stateFolder, file), 'utf8'))?.[1]);
    },
    log: () => (existsSync(logFile) ? readFileSync(logFile, 'utf8') : ''),
  };
}
