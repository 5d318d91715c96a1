/**
 * Records that the guest may have left this node.
 *
 * From the start of a migration until it is known to have failed in time, the guest may have run on the target. Its
 * memory and its state files here may then be older than the volume, so a stop must neither let it continue nor save
 * them. Only the source has this record, and only this agent changes it. The yield marker cannot serve this purpose:
 * the target has one too, and it is removed whenever this node should win the race of the fence-peer handlers.
 */
import { virshCommand } from '@holdfast/guest';
import { guestRecord, isAlive, type RunningGuest } from './guest.ts';
import { type Operation, runCommand, waitUntil, within } from './operation.ts';
import { yieldPath } from './volume.ts';

const JUDGMENT_MS = 30_000;

/** If replication fails, this copy must not continue alone while the job could still move the guest to the other one. */
export async function beginDeparture(operation: Operation, guest: RunningGuest): Promise<void> {
  await guestRecord(operation).remember({ ...guest, isLeaving: true });
  await operation.files.write(await yieldPath(operation), '');
}

export async function isLeaving(operation: Operation): Promise<boolean> {
  return (await guestRecord(operation).recall())?.isLeaving === true;
}

/** Call this once it is certain that the guest runs on this node and no other. */
export async function keepGuest(operation: Operation, guest: RunningGuest): Promise<void> {
  await guestRecord(operation).remember(guest);
  await operation.files.remove(await yieldPath(operation));
}

/** libvirt passes the query on only when the job has ended. QEMU reports a downtime only for a complete transfer. */
export async function isTransferIncomplete(
  operation: Operation,
  { name, qemu }: RunningGuest,
): Promise<boolean> {
  const limited = within(operation, JUDGMENT_MS, 0.9);
  const query = virshCommand(
    'qemu-monitor-command',
    '--domain',
    name,
    '{"execute":"query-migrate"}',
  );
  const result = { isIncomplete: false };
  const ask = async (): Promise<boolean> => {
    const progress = await runCommand(limited, query);
    result.isIncomplete =
      progress.ok && progress.value.includes('"return"') && !progress.value.includes('"downtime"');
    return progress.ok || !isAlive(operation, qemu);
  };
  await waitUntil(limited, ask, 500);
  return result.isIncomplete;
}
