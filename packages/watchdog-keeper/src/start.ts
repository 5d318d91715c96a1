/** The daemon's interface to the watchdog keeper: starts it, sends it leases, and detects its exit. */
import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { fail, monotonicNow, note, type Note, ok, type Result, timerDelayMs } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { Lease } from '@holdfast/watchdog';
import {
  type ArmedWatchdog,
  type FromKeeper,
  type KeeperOptions,
  type ToKeeper,
} from './keeper-messages.ts';
import { endMachineBySysrq } from './device.ts';

export type KeeperEvents = {
  readonly onNote: (note: Note) => void;
  /** Called when a peer requests that this node leave the cluster. */
  readonly onLeave: () => void;
};

export type Keeper = {
  readonly armed: ArmedWatchdog;
  /** Returns false once the keeper has exited. If the exit was unexpected, the machine is about to be reset. */
  readonly isAlive: () => boolean;
  readonly lease: (lease: Lease) => void;
  /** Resolves when the watchdog has been disarmed. */
  readonly disarm: (hasActiveResources: boolean) => Promise<void>;
};

/**
 * If the machine is still running after this multiple of the watchdog timeout, the watchdog is considered to have
 * failed.
 */
const OVERDUE = 1.5;

/** Starts the keeper. Resolves when the watchdog is armed, or with an error message if arming fails. */
export async function startKeeper(
  options: KeeperOptions,
  events: KeeperEvents,
): Promise<Result<Keeper, string>> {
  const main = fileURLToPath(installedProgram('watchdog-keeper'));
  const child = spawn(process.execPath, [main], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => {
      resolve();
    });
  });
  const first = await new Promise<Result<ArmedWatchdog, string>>((resolve) => {
    child.on('message', (message: FromKeeper) => {
      hear(message, events, resolve);
    });
    child.once('error', (cause) => {
      resolve(fail(`could not start the watchdog keeper: ${cause.message}`));
    });
    void ended.then(() => {
      resolve(fail('the watchdog keeper exited during startup'));
    });
    tell(child, { kind: 'begin', options });
  });
  if (!first.ok) return first;
  let isLeaving = false;
  let isAlive = true;
  void ended.then(() => {
    isAlive = false;
    if (!isLeaving) onLost(first.value, events);
  });
  return ok({
    armed: first.value,
    isAlive: () => isAlive,
    lease: (lease) => {
      tell(child, { kind: 'lease', lease, atMs: monotonicNow() });
    },
    disarm: async (hasActiveResources) => {
      isLeaving = true;
      tell(child, { kind: 'goodbye', hasActiveResources });
      await ended;
    },
  });
}

function tell(child: ChildProcess, message: ToKeeper): void {
  // Send errors are ignored because the keeper's exit is detected separately.
  if (child.connected) child.send(message, () => undefined);
}

function hear(
  message: FromKeeper,
  events: KeeperEvents,
  onFirst: (first: Result<ArmedWatchdog, string>) => void,
): void {
  switch (message.kind) {
    case 'armed': {
      const { name, isStandIn, timeoutMs, msgwaitMs, disks } = message;
      onFirst(ok({ name, isStandIn, timeoutMs, msgwaitMs, disks }));
      return;
    }
    case 'refused':
      onFirst(fail(message.sentence));
      return;
    case 'leave':
      events.onLeave();
      return;
    case 'said':
      events.onNote(message.note);
      return;
  }
}

/**
 * Handles an unexpected exit of the keeper. The watchdog should fire on its own. If it does not, the daemon resets
 * the machine as a last resort.
 */
function onLost({ name, isStandIn, timeoutMs }: ArmedWatchdog, { onNote }: KeeperEvents): void {
  const text = `the watchdog keeper has exited: ${name} will reset this machine within ${timeoutMs / 1000} s`;
  onNote(note('critical', 'keeper-lost', text));
  if (isStandIn) return;
  setTimeout(
    () => {
      onNote(
        note(
          'critical',
          'watchdog-dead',
          `${name} did not fire: the daemon is resetting the machine`,
        ),
      );
      endMachineBySysrq('reset');
    },
    timerDelayMs(timeoutMs * OVERDUE),
  );
}
