/** Kills the processes that a previous daemon left running, before this daemon joins the ring. */
import { setTimeout as sleep } from 'node:timers/promises';
import { note, type Note } from '@holdfast/base';
import type { InterruptedOperation } from '@holdfast/executor';
import { agentLauncherMark } from '../process/launcher.ts';
import {
  processCommandLine,
  isProcessGone,
  killProcesses,
  type ProcessId,
} from '../process/process-tree.ts';
import { bootId, agentMayChangeService, type AgentRunRecord, AgentRunRecords } from './records.ts';

const LOOK_FIRST_MS = 5;
const LOOK_MAX_MS = 500;
/**
 * Delay before the first log message about processes that have not exited. The next constant is the interval at which
 * the message is repeated.
 */
const TELL_FIRST_MS = 1000;
const TELL_EVERY_MS = 10_000;

type LeftoverOptions = { readonly root: string; readonly log: (note: Note) => void };

/** A previous daemon that is still running. Its operations are not leftovers. */
export type LeftoverDaemon = { readonly livingDaemon: number };

/**
 * Kills the processes of interrupted operations and waits, without a time limit, until all of them have exited.
 * Returns the resource operations whose outcome is unknown. Throws if the records cannot be read.
 */
export async function endLeftoverProcesses({
  root,
  log,
}: LeftoverOptions): Promise<readonly InterruptedOperation[] | LeftoverDaemon> {
  const records = new AgentRunRecords(root);
  const boot = bootId();
  const living = records.all().find(({ daemon, ...record }) => {
    return record.boot === boot && !record.isInterrupted && isAnother(daemon);
  });
  if (living !== undefined) return { livingDaemon: living.daemon.pid };
  for (const { mark, boot: its } of records.all()) if (its !== boot) records.remove(mark);
  const leftover = records.all().filter(({ isInterrupted }) => !isInterrupted);
  if (leftover.length > 0) await endAll(leftover, log);
  for (const record of leftover) {
    if (agentMayChangeService(record)) records.interrupt(record.mark);
    else records.remove(record.mark);
  }
  records.close();
  return records.all().filter(({ isInterrupted }) => isInterrupted);
}

function isAnother(daemon: ProcessId): boolean {
  return daemon.pid !== process.pid && !isProcessGone(daemon);
}

async function endAll(
  leftover: readonly AgentRunRecord[],
  log: (note: Note) => void,
): Promise<void> {
  const marks = new Set(leftover.flatMap(({ mark }) => [mark, agentLauncherMark(mark)]));
  const known = leftover.map((record) => record.process).filter((each) => each !== undefined);
  for (;;) {
    const roots = known.filter((each) => !isProcessGone(each)).map(({ pid }) => pid);
    const victims = killProcesses({ marks, roots });
    if (victims.length === 0) break;
    await whenGone(victims, log);
  }
  const names = leftover.map(({ task, resource, agent }) =>
    agent.class === 'stonith' ? `${agent.type} ${task}` : `${task} of ${resource}`,
  );
  const text = `the previous daemon on this node exited while running ${names.join(', ')}; none of those processes are still running`;
  log(note('warning', 'leftovers', text));
}

async function whenGone(victims: readonly ProcessId[], log: (note: Note) => void): Promise<void> {
  let pauseMs = LOOK_FIRST_MS;
  let tellAt = performance.now() + TELL_FIRST_MS;
  for (
    let left = victims;
    left.length > 0;
    left = left.filter((victim) => !isProcessGone(victim))
  ) {
    if (performance.now() >= tellAt) {
      const names = left.map(({ pid }) => `${pid} (${processCommandLine(pid)})`).join(', ');
      const text = `this node cannot join the cluster: processes left by the previous holdfastd were killed but have not exited: ${names}; terminate them, or reboot the machine`;
      log(note('critical', 'leftovers', text));
      tellAt += TELL_EVERY_MS;
    }
    await sleep(pauseMs);
    pauseMs = Math.min(LOOK_MAX_MS, pauseMs * 2);
  }
}
