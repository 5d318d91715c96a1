/** How an author tries an agent without a cluster: in a folder, and in a world that is made up. */
import { spawn } from 'node:child_process';
import * as fs from 'node:fs/promises';
import {
  type Host,
  hostAgentContext,
  type Performed,
  type AgentContext,
  type AgentContextOptions,
} from '@holdfast/agent';
import { lamp } from './lamp.ts';

const host: Host = {
  spawn,
  fs,
  kill: (pid, signal) => process.kill(pid, signal),
  setTimeout,
  clearTimeout,
  now: () => Date.now(),
};

const parameters = { room: 'hall', power: '60' };

export function tryInFolder(stateFolder: string, task: string): Promise<Performed> {
  const options: AgentContextOptions = { env: process.env, stateFolder, log: () => undefined };
  return lamp.perform({ task, resource: 'trial', parameters }, hostAgentContext(host, options));
}

/** Nothing burns in this world, and its clock stands still. */
export function tryInDarkWorld(task: string): Promise<Performed> {
  const world: AgentContext = {
    run: () => Promise.resolve({ code: 0, stdout: '', stderr: '', failure: undefined }),
    launch: () => Promise.resolve({ ok: false, fault: 'no power' }),
    files: {
      read: () => Promise.resolve(undefined),
      write: () => Promise.resolve(),
      remove: () => Promise.resolve(),
    },
    processes: {
      info: () => Promise.resolve(undefined),
      signal: () => Promise.resolve(false),
    },
    sleep: () => Promise.resolve(),
    now: () => 0,
    log: () => undefined,
    stateFolder: '/nowhere',
  };
  return lamp.perform({ task, resource: 'trial', parameters }, world);
}
