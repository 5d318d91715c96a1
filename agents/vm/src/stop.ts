/** Stops the guest. The stop succeeds if QEMU has exited, whatever libvirt reports. */
import { failed, type Outcome, success } from '@holdfast/agent';
import { hasDrbdTwoPrimaries } from '@holdfast/drbd';
import { isLeaving, isTransferIncomplete, keepGuest } from './departure.ts';
import {
  destroyGuest,
  findGuest,
  guestRecord,
  isAlive,
  readDefinition,
  type RunningGuest,
} from './guest.ts';
import { awaitHealth, type Health, isQemuOverdue } from './monitor.ts';
import { type Operation, runVirtualDomain, virsh, waitUntil, within } from './operation.ts';
import { followState, releaseState } from './state.ts';
import { isVolumeSuspended, readVolume, yieldPath } from './volume.ts';

const DESTROY_RESERVE_MS = 30_000;
/** Allows for a restart of libvirtd. */
const LIBVIRT_WAIT_MS = 20_000;
const REQUEST_INTERVAL_MS = 5000;

export async function stopGuest(operation: Operation): Promise<Outcome> {
  const guest = await findGuest(operation);
  if (guest !== undefined && !(await endGuest(operation, guest)))
    return failed(
      `QEMU (PID ${guest.qemu.pid}) has not exited after SIGKILL; it may be waiting for the volume ${operation.parameters.volume}`,
    );
  await releaseState(operation, (await isLeaving(operation)) ? 'discard' : 'save');
  await guestRecord(operation).forget();
  return success;
}

async function endGuest(operation: Operation, guest: RunningGuest): Promise<boolean> {
  const share = Math.max(0.5, 1 - DESTROY_RESERVE_MS / operation.remainingMs());
  const limited = within(operation, Infinity, share);
  const reason =
    (await findShutdownObstacle(limited, guest)) ??
    (await shutDown(within(limited, operation.parameters.shutdown_timeout, 1), guest));
  if (!isAlive(operation, guest.qemu)) return true;
  operation.log('warning', `destroying ${guest.name}, because ${reason}`);
  // If this node yields, the other one may be waiting for it to be demoted or fenced.
  const isYielding = (await operation.files.read(await yieldPath(operation))) !== undefined;
  if (!(await destroyGuest(isYielding ? within(operation, DESTROY_RESERVE_MS) : operation, guest)))
    return false;
  // This waits for libvirt to notice the exit and to end the TPM emulator.
  await virsh(within(operation, REQUEST_INTERVAL_MS), 'destroy', guest.name);
  return true;
}

/** Returns the reason why the guest must not continue, even to shut down. A migration's job can outlive its agent. */
async function findShutdownObstacle(
  operation: Operation,
  guest: RunningGuest,
): Promise<string | undefined> {
  if (await isVolumeSuspended(operation)) return 'its volume is suspended';
  if (!(await isLeaving(operation))) return undefined;
  await virsh(operation, 'domjobabort', guest.name);
  if (!(await isTransferIncomplete(operation, guest)))
    return 'it may have run on the target of its migration, so its memory may not match its disks';
  await keepGuest(operation, guest);
  return undefined;
}

/** Returns the reason that applies if the guest is still running afterwards. */
async function shutDown(operation: Operation, guest: RunningGuest): Promise<string> {
  const health = await awaitArrival(within(operation, LIBVIRT_WAIT_MS, 1), guest);
  if (health.kind === 'unknown') return `libvirt is not available (${health.reason})`;
  if (health.kind === 'failed') return health.reason;
  if (isArriving(health)) return 'it has not begun to run on this node';
  if (await isQemuOverdue(operation, guest)) return 'QEMU does not respond';
  if (health.kind === 'paused') await virsh(operation, health.resumeWith, guest.name);
  // An aborted transition skips migrate_from, so this may be the first operation to see the guest on this node.
  await keepGuest(operation, guest);
  await followState(operation, guest);
  await Promise.all([requestShutdown(operation, guest), repeatRequest(operation, guest)]);
  return 'it did not shut down in time; check that it handles the ACPI power button, or raise shutdown_timeout';
}

/** Waits for libvirt, and for the outcome of an incoming migration whose source is still connected. */
async function awaitArrival(operation: Operation, guest: RunningGuest): Promise<Health> {
  const health = await awaitHealth(operation, guest, ['unknown']);
  if (!isArriving(health)) return health;
  const volume = await readVolume(operation);
  return volume.ok && hasDrbdTwoPrimaries(volume.value.status)
    ? awaitHealth(operation, guest, ['unknown', 'busy'])
    : health;
}

function isArriving(health: Health): boolean {
  return health.kind === 'busy' && /^paused \((migrating|starting up)\)/.test(health.state);
}

async function requestShutdown(operation: Operation, { name }: RunningGuest): Promise<void> {
  const domain = await readDefinition(operation);
  // The longer timeout keeps VirtualDomain from destroying the guest before shutdown_timeout has passed.
  const timeout = {
    CRM_meta_timeout: `${Math.floor(operation.remainingMs()) + DESTROY_RESERVE_MS}`,
  };
  if (domain.ok && domain.value.name === name) await runVirtualDomain(operation, 'stop', timeout);
  else await virsh(operation, 'shutdown', name);
}

/** A guest misses the request while it boots. */
async function repeatRequest(operation: Operation, { name, qemu }: RunningGuest): Promise<void> {
  await waitUntil(operation, async () => {
    if (await waitUntil(within(operation, REQUEST_INTERVAL_MS, 1), () => !isAlive(operation, qemu)))
      return true;
    await virsh(operation, 'shutdown', name);
    return false;
  });
}
