/** Stops the guest. The stop succeeds if QEMU has exited, whatever libvirt reports. */
import { failed, type Outcome, success } from '@holdfast/agent';
import {
  destroyGuest,
  findGuest,
  guestRecord,
  isAlive,
  readDefinition,
  type RunningGuest,
} from './guest.ts';
import { awaitHealth, isQemuOverdue } from './monitor.ts';
import { type Operation, runVirtualDomain, virsh, waitUntil, within } from './operation.ts';
import { releaseState } from './state.ts';
import { isVolumeSuspended, yieldPath } from './volume.ts';

const DESTROY_RESERVE_MS = 30_000;
/** Allows for a restart of libvirtd. */
const LIBVIRT_WAIT_MS = 20_000;
const REQUEST_INTERVAL_MS = 5000;

export async function stopGuest(operation: Operation): Promise<Outcome> {
  const guest = await findGuest(operation);
  const isYielding = (await operation.files.read(await yieldPath(operation))) !== undefined;
  if (guest !== undefined && !(await endGuest(operation, guest, isYielding)))
    return failed(
      `QEMU (PID ${guest.qemu.pid}) has not exited after SIGKILL; it may be waiting for the volume ${operation.parameters.volume}`,
    );
  await releaseState(operation, isYielding ? 'discard' : 'save');
  await guestRecord(operation).forget();
  return success;
}

async function endGuest(
  operation: Operation,
  guest: RunningGuest,
  isYielding: boolean,
): Promise<boolean> {
  const share = Math.max(0.5, 1 - DESTROY_RESERVE_MS / operation.remainingMs());
  const reason = isYielding
    ? 'its migration was not completed, and its memory may not match its disks'
    : await shutDown(within(operation, operation.parameters.shutdown_timeout, share), guest);
  if (!isAlive(operation, guest.qemu)) return true;
  operation.log('warning', `destroying ${guest.name}, because ${reason}`);
  // The other node may be waiting for this one to be demoted or fenced.
  if (!(await destroyGuest(isYielding ? within(operation, DESTROY_RESERVE_MS) : operation, guest)))
    return false;
  // This waits for libvirt to notice the exit and to end the TPM emulator.
  await virsh(within(operation, REQUEST_INTERVAL_MS), 'destroy', guest.name);
  return true;
}

/** Returns the reason that applies if the guest is still running afterwards. */
async function shutDown(operation: Operation, guest: RunningGuest): Promise<string> {
  if (await isVolumeSuspended(operation)) return 'its volume is suspended';
  const health = await awaitHealth(within(operation, LIBVIRT_WAIT_MS, 1), guest, ['unknown']);
  if (health.kind === 'unknown') return `libvirt is not available (${health.reason})`;
  if (health.kind === 'failed') return health.reason;
  if (await isQemuOverdue(operation, guest)) return 'QEMU does not respond';
  if (health.kind === 'paused') await virsh(operation, health.resumeWith, guest.name);
  await Promise.all([requestShutdown(operation, guest), repeatRequest(operation, guest)]);
  return 'it did not shut down in time; check that it handles the ACPI power button, or raise shutdown_timeout';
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
