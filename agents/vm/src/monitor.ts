/** Determines whether the guest is healthy. */
import {
  failed,
  notRunning,
  type Outcome,
  success,
  unknownStateWarning,
  withWarnings,
} from '@holdfast/agent';
import { shellLine } from '@holdfast/base';
import { guestLiveChanges, type GuestProblem, virshCommand } from '@holdfast/guest';
import { findGuest, isAlive, readDefinition, readLiveDomain, type RunningGuest } from './guest.ts';
import { type Operation, runCommand, virsh, within } from './operation.ts';
import { describeUnsavedState, followState, FOREIGN_GUEST } from './state.ts';
import { isVolumeSuspended } from './volume.ts';

export type Health =
  | { readonly kind: 'running' }
  /** The guest is in the middle of a migration, a dump, a start or a shutdown. */
  | { readonly kind: 'busy'; readonly state: string }
  | { readonly kind: 'paused'; readonly resumeWith: string }
  | { readonly kind: 'failed' | 'unknown'; readonly reason: string };

/** QEMU counts as frozen if it leaves a query unanswered for this long. */
const FROZEN_MS = 20_000;
const RETRY_MS = 500;
const FAILED_STATE = /^(paused|shut off|crashed)/;
const BUSY_STATE =
  /^(in shutdown|paused \((migrating|saving|dumping|.* snapshot|shutting down|starting up|post-copy)\))/;

export async function monitorGuest(operation: Operation): Promise<Outcome> {
  const guest = await findGuest(operation);
  if (guest === undefined) return notRunning(operation.isProbe ? '' : 'QEMU has exited');
  operation.watchProcess?.(guest.qemu.pid);
  const health = await readHealth(operation, guest);
  if (!isAlive(operation, guest.qemu)) return notRunning('QEMU has exited');
  const outcome = await judgeHealth(operation, guest, health);
  if (outcome.code !== success.code || health.kind === 'unknown') return outcome;
  return withWarnings(outcome, await findLiveChanges(operation, guest));
}

async function findLiveChanges(
  operation: Operation,
  { name }: RunningGuest,
): Promise<readonly GuestProblem[]> {
  const [live, defined] = await Promise.all([
    readLiveDomain(operation, name),
    readDefinition(operation),
  ]);
  if (!live.ok || !defined.ok) return [];
  const { resource, parameters } = operation;
  return guestLiveChanges(live.value, { resource, path: parameters.config, domain: defined.value });
}

async function judgeHealth(
  operation: Operation,
  guest: RunningGuest,
  health: Health,
): Promise<Outcome> {
  switch (health.kind) {
    case 'failed':
      return failed(health.reason);
    case 'busy':
      return success;
    case 'unknown':
      return withWarnings(
        warn(
          'libvirt-unavailable',
          `QEMU is running, but libvirt cannot monitor, shut down or migrate the guest; restart libvirtd or virtqemud (${health.reason})`,
        ),
        [unknownStateWarning('libvirt does not report the state of the guest')],
      );
    case 'paused':
      return warn(
        'guest-paused',
        `the guest is suspended; run ${shellLine('virsh', health.resumeWith, guest.name)}`,
      );
    case 'running': {
      const qemu = await queryQemu(operation, guest);
      if (qemu === 'frozen') return failed('QEMU does not respond');
      const outcome = operation.isProbe ? success : await adoptGuest(operation, guest);
      return qemu === 'responsive'
        ? outcome
        : withWarnings(outcome, [unknownStateWarning('QEMU has not answered a query')]);
    }
  }
}

/** A restart would lose the state that could not be saved, so that is only a warning. */
export async function adoptGuest(operation: Operation, guest: RunningGuest): Promise<Outcome> {
  const followed = await followState(operation, guest);
  if (!followed.ok && followed.fault === FOREIGN_GUEST) return failed(FOREIGN_GUEST);
  return followed.ok ? success : warn('guest-state-unsaved', describeUnsavedState(followed.fault));
}

/** Repeats the query while QEMU exists and the result is one of `passing`. */
export async function awaitHealth(
  operation: Operation,
  guest: RunningGuest,
  passing: readonly Health['kind'][],
): Promise<Health> {
  for (;;) {
    const health = await readHealth(operation, guest);
    const isLast = operation.remainingMs() < 4 * RETRY_MS || operation.signal.aborted;
    if (isLast || !passing.includes(health.kind) || !isAlive(operation, guest.qemu)) return health;
    await operation.sleep(RETRY_MS);
  }
}

async function readHealth(operation: Operation, { name }: RunningGuest): Promise<Health> {
  const output = await virsh(operation, 'domstate', name, '--reason');
  if (!output.ok) return { kind: 'unknown', reason: output.fault };
  const state = output.value.trim();
  if (/^(running|idle)/.test(state)) return { kind: 'running' };
  if (BUSY_STATE.test(state)) return { kind: 'busy', state };
  if (state === 'paused (user)') return { kind: 'paused', resumeWith: 'resume' };
  if (state.startsWith('pmsuspended')) return { kind: 'paused', resumeWith: 'dompmwakeup' };
  if (!FAILED_STATE.test(state)) return { kind: 'unknown', reason: `unknown state "${state}"` };
  return { kind: 'failed', reason: `the guest is ${state}; see /var/log/libvirt/qemu/${name}.log` };
}

/** Returns true if libvirt responds, and has been waiting too long for QEMU. */
export async function isQemuOverdue(
  operation: Operation,
  { name }: RunningGuest,
): Promise<boolean> {
  const control = await virsh(operation, 'domcontrol', name);
  const [, seconds] = /^occupied \(([\d.]+)s\)/.exec(control.ok ? control.value : '') ?? [];
  return Number(seconds) * 1000 >= FROZEN_MS;
}

/** Unlike `domstate`, `domblkerror` queries QEMU. A QEMU that waits for a suspended volume continues with it. */
async function queryQemu(
  operation: Operation,
  guest: RunningGuest,
): Promise<'responsive' | 'frozen' | 'unknown'> {
  const query = virshCommand('domblkerror', '--domain', guest.name);
  if ((await runCommand(within(operation, FROZEN_MS + 2000, 0.7), query)).ok) return 'responsive';
  if (await isVolumeSuspended(operation)) return 'unknown';
  return (await isQemuOverdue(operation, guest)) ? 'frozen' : 'unknown';
}

function warn(code: string, message: string): Outcome {
  return withWarnings(success, [{ code, message }]);
}
