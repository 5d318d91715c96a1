/**
 * The watchdog keeper, a process separate from the daemon that holds the watchdog open. The keeper runs until the
 * daemon shuts down cleanly. If the daemon or the keeper exits in any other way, the machine is reset.
 */
import { constants, setPriority } from 'node:os';
import {
  errorStack,
  instant,
  type Milliseconds,
  monotonicNow,
  note,
  type Note,
  type Result,
} from '@holdfast/base';
import {
  checkKeeperRuntimeInvariants,
  newWatchdogGuard,
  watchdogGuardDeadline,
  type WatchdogGuardEffect,
  type WatchdogGuardInput,
  type WatchdogGuardState,
  stepWatchdogGuard,
} from '@holdfast/watchdog';
import {
  type ArmedWatchdog,
  type FromKeeper,
  type KeeperOptions,
  type ToKeeper,
} from './keeper-messages.ts';
import { type WatchdogDevice, openWatchdog } from './device.ts';
import { type WatchdogKeeperSlots, claimWatchdogKeeperSlots } from './sbd-slots.ts';
import { openWatchdogStandIn } from './stand-in.ts';
import { appendToKeeperLog, flushKeeperLog } from './keeper-log.ts';

/** The state of a running keeper. */
type Post = {
  readonly options: KeeperOptions;
  readonly device: WatchdogDevice;
  readonly disks: WatchdogKeeperSlots | undefined;
  readonly state: WatchdogGuardState;
};

let post: Post | undefined;
let hasActiveResources = false;
let isBroken = false;
let timer: NodeJS.Timeout | undefined;

function say(message: FromKeeper): void {
  // Send errors are ignored because the daemon may have exited.
  if (process.connected) process.send?.(message, undefined, undefined, () => undefined);
}

/** Logs to the daemon, and also flushes the entry to the keeper's own log because the machine may be about to reset. */
function tell(path: string, told: Note): void {
  say({ kind: 'said', note: told });
  appendToKeeperLog(path, told);
}

async function begin(options: KeeperOptions): Promise<void> {
  const { settings, node, log } = options;
  const warn = (sentence: string): void => {
    tell(log, note('warning', 'watchdog', sentence));
  };
  const disks =
    settings.disks.length > 0 ? await claimWatchdogKeeperSlots(settings, node, warn) : undefined;
  if (disks?.ok === false) {
    refuse(disks.fault);
    return;
  }
  // All nodes rely on the timeout in the disk header, so it takes precedence over this node's settings file.
  const timeoutMs = disks?.value.header.watchdogMs ?? settings.timeoutMs;
  // After an unexplained reset, this entry shows whether the watchdog was in use.
  appendToKeeperLog(
    log,
    note('info', 'watchdog', `arming the watchdog with a timeout of ${timeoutMs / 1000} s`),
  );
  await flushKeeperLog();
  const opened = openDevice(options, timeoutMs);
  if (!opened.ok) {
    refuse(opened.fault);
    return;
  }
  const device = opened.value;
  for (const sentence of device.warnings) warn(sentence);
  const now = monotonicNow();
  const state = newWatchdogGuard(timeoutMs, settings.disks.length, now);
  post = { options, device, disks: disks?.value, state };
  process.on('uncaughtException', (cause) => {
    onBroken(log, cause);
  });
  const { name, isStandIn } = device;
  say({ kind: 'armed', name, isStandIn, timeoutMs, ...describeDisks(post.disks) });
  if (disks !== undefined) watchDisks(disks.value);
  setTimer(post);
}

function describeDisks(
  slots: WatchdogKeeperSlots | undefined,
): Pick<ArmedWatchdog, 'msgwaitMs' | 'disks'> {
  return { msgwaitMs: slots?.header.msgwaitMs ?? null, disks: slots?.disks ?? [] };
}

function openDevice(
  { settings, daemon, marker, log }: KeeperOptions,
  timeoutMs: Milliseconds,
): Result<WatchdogDevice, string> {
  return settings.device.kind === 'stand-in'
    ? openWatchdogStandIn({ group: daemon, timeoutMs, marker, log })
    : openWatchdog(settings.device.path, timeoutMs);
}

function refuse(sentence: string): void {
  say({ kind: 'refused', sentence });
  process.disconnect?.();
}

function watchDisks(disks: WatchdogKeeperSlots): void {
  let round = 0;
  const read = (): void => {
    round += 1;
    const own = round;
    disks.readRound((disk, reading) => {
      take({ kind: 'slot', disk, round: own, reading });
    });
  };
  setInterval(read, disks.header.loopMs);
  read();
}

function take(input: WatchdogGuardInput): void {
  if (post === undefined || isBroken) return;
  const effects = stepWatchdogGuard(post.state, input, monotonicNow());
  checkKeeperRuntimeInvariants(post.state);
  for (const effect of effects) carryOut(post, effect);
  setTimer(post);
}

/**
 * Handles a bug in the keeper. The watchdog is neither fed nor disarmed from now on, so it resets the machine. The
 * process does not exit, because closing the device disarms some watchdogs.
 */
function onBroken(log: string, cause: unknown): void {
  if (isBroken) return;
  isBroken = true;
  const text = `this is a bug in Holdfast; the watchdog is no longer being fed and will reset this machine: ${errorStack(cause)}`;
  tell(log, note('critical', 'broken', text));
}

function carryOut(current: Post, effect: WatchdogGuardEffect): void {
  const { options, device, disks } = current;
  switch (effect.kind) {
    case 'feed':
      device.feed();
      return;
    case 'disarm':
      void disarm(current);
      return;
    case 'end-machine':
      void flushKeeperLog().then(() => {
        device.endMachine(effect.how);
      });
      return;
    case 'leave':
      say({ kind: 'leave' });
      return;
    case 'clear-slot':
      disks?.clear(effect.disk);
      return;
    case 'note':
      tell(options.log, effect);
      return;
  }
}

/**
 * Disarms the watchdog and exits.
 *
 * A node that leaves resources running must release its slot first. Otherwise an SBD agent on any node would report
 * this node as fenced even though no process is reading the slot. A daemon that started without a slot and never
 * joined a partition may have inherited such resources, so it also releases its slot.
 */
async function disarm({ options, device, disks, state }: Post): Promise<void> {
  const hasJoined = state.lease !== undefined && state.lease.lease !== 'idle';
  const mustRelease = hasActiveResources || (!hasJoined && disks?.isNew === true);
  if (disks !== undefined && mustRelease) {
    const released = await disks.release();
    if (!released.ok && hasActiveResources) {
      const text = `resources are still active and ${released.fault}: the watchdog stays armed and will reset this machine`;
      tell(options.log, note('critical', 'watchdog', text));
      return;
    }
  }
  device.disarm(() => void flushKeeperLog().then(() => process.exit(0)));
}

function setTimer({ state }: Post): void {
  clearTimeout(timer);
  const due = watchdogGuardDeadline(state);
  if (due === undefined) return;
  const waitMs = Math.max(0, Math.ceil(due - monotonicNow()));
  timer = setTimeout(() => {
    take({ kind: 'tick' });
  }, waitMs);
}

function hear(message: ToKeeper): void {
  switch (message.kind) {
    case 'begin':
      void begin(message.options);
      return;
    case 'lease':
      take({ kind: 'lease', lease: message.lease, at: instant(message.atMs) });
      return;
    case 'goodbye':
      ({ hasActiveResources } = message);
      take({ kind: 'goodbye' });
      return;
  }
}

/**
 * A terminal or service manager may signal the whole process group. Ignore these signals, because only the daemon's
 * `goodbye` may stop the keeper.
 */
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => undefined);
try {
  setPriority(constants.priority.PRIORITY_HIGHEST);
} catch {
  // Without root privileges, run at normal priority.
}
process.on('message', hear);
process.on('disconnect', () => {
  if (post === undefined) process.exit(0);
  take({ kind: 'daemon-lost' });
  // Keep the device open, because closing it disarms some watchdogs.
  setInterval(() => undefined, 60_000);
});
