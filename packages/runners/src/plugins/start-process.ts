/** Starts a plugin process that cannot outlive this process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { errorMessage } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import { isDoneWithin } from '../time-limit.ts';
import { sharePriorityWith, spawnUnprotected } from '../process/protection.ts';
import { PLUGIN_CHANNEL_FD, readPluginMessages, sendPluginMessage } from './channel.ts';
import { PLUGIN_PROCESS_TUNING } from './memory.ts';
import type { FromPluginProcess, ToPluginProcess } from './protocol.ts';

/** The process that loads and runs the built-in fence agents. It never runs a resource agent. */
export const BUILT_IN_FENCING = 'built-in-fencing';
/** The process that reports the metadata of the built-in resource agents, and then ends. */
export const BUILT_IN_METADATA = 'built-in-metadata';
export const BUILT_IN_LOADERS: readonly string[] = [BUILT_IN_FENCING, BUILT_IN_METADATA];
/**
 * Clients wait for these processes in a failover, so they get the daemon's CPU priority. Their agents start servers
 * only with `launch`, which resets the priority, and in a session of their own.
 */
const PRIORITIZED = [...BUILT_IN_LOADERS, 'ocf:holdfast:address', 'ocf:holdfast:postgres'];
/** A killed process runs no more code, but does not exit while one of its threads is in uninterruptible sleep. */
const EXIT_MS_MAX = 2000;
const STDERR = 2;

/**
 * A plugin process exits when its channel closes, unless it is blocked. `setpriv` makes the kernel kill it when the
 * daemon exits. Child processes do not inherit this setting, so services keep running.
 */
let setpriv = ['/usr/bin/setpriv', '/bin/setpriv'].find((path) => existsSync(path));
let hasAnyBegun = false;

export type PluginProcess = {
  readonly pid: number | undefined;
  readonly send: (message: ToPluginProcess) => void;
  /** Kills the process but not its children, and ends its events. Resolves to false if it has not exited in time. */
  readonly kill: () => Promise<boolean>;
  readonly exited: Promise<void>;
};

type Events = {
  readonly onMessage: (message: FromPluginProcess) => void;
  /** `what` continues a sentence that begins with the name of the plugin. */
  readonly onFailure: (what: string) => void;
};

/** `name` appears in the command line. No event is reported synchronously. */
export function startPluginProcess(name: string, { onMessage, onFailure }: Events): PluginProcess {
  let isKilled = false;
  const fail = (what: string): void => {
    if (!isKilled) onFailure(what);
  };
  const { child, ended } = spawnNode(name);
  const exited = ended.then(fail);
  const pid = child?.pid;
  const channel = pid === undefined ? undefined : child?.stdio[PLUGIN_CHANNEL_FD];
  const take = (message: object): void => {
    hasAnyBegun = true;
    // The other end is process-main.ts.
    if (!isKilled) onMessage(message as FromPluginProcess);
  };
  if (channel instanceof Duplex)
    readPluginMessages(channel, take, () => {
      fail('sent an invalid or oversized message');
    });
  return {
    pid,
    exited,
    send: (message) => {
      if (channel instanceof Duplex) sendPluginMessage(channel, message);
    },
    kill: () => {
      isKilled = true;
      if (pid !== undefined) child?.kill('SIGKILL');
      child?.unref();
      channel?.destroy();
      return isDoneWithin(exited, EXIT_MS_MAX);
    },
  };
}

function spawnNode(name: string): { child?: ChildProcess; ended: Promise<string> } {
  const node = [process.execPath, fileURLToPath(installedProgram('plugin-process')), name];
  const [program = '', ...args] =
    setpriv === undefined ? node : [setpriv, '--pdeathsig', 'KILL', ...node];
  const notStarted = (cause: unknown): string => `could not be started: ${errorMessage(cause)}`;
  // Fencing must work when memory is short. It needs both loaders, which start no services.
  const isProtected = BUILT_IN_LOADERS.includes(name);
  try {
    const start = (): ChildProcess =>
      spawn(program, args, {
        env: { ...PLUGIN_PROCESS_TUNING, ...process.env },
        stdio: ['ignore', STDERR, STDERR, 'pipe'],
        // The processes of a session may share one allotment of CPU time; see `sharePriorityWith`.
        detached: !isProtected,
      });
    const child = isProtected ? start() : spawnUnprotected(start);
    if (child.pid !== undefined && PRIORITIZED.includes(name)) sharePriorityWith(child.pid);
    const ended = new Promise<string>((resolve) => {
      child.on('error', (cause) => {
        resolve(notStarted(cause));
      });
      child.on('close', (code, signal) => {
        // BusyBox and old versions of util-linux reject the option.
        if (code === 1 && !hasAnyBegun) setpriv = undefined;
        resolve(signal === null ? `exited with code ${code ?? 0}` : `was killed by ${signal}`);
      });
    });
    return { child, ended };
  } catch (cause) {
    return { ended: Promise.resolve(notStarted(cause)) };
  }
}
