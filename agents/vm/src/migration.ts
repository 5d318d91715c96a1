/** Migrates the guest while its volume has two primaries. */
import {
  fail,
  failed,
  MIGRATION_CANCELED,
  ok,
  type Outcome,
  type Result,
  success,
} from '@holdfast/agent';
import { connectGuestPeer, virshCommand } from '@holdfast/guest';
import { destroyGuest, findGuest, isAlive, readDefinition, type RunningGuest } from './guest.ts';
import { adoptGuest, awaitHealth } from './monitor.ts';
import { type Operation, runnerOf, virsh, within } from './operation.ts';
import { describeUnsavedState, followState, releaseState } from './state.ts';
import { type Transfer, transferGuest, volumeObstacle } from './transfer.ts';
import { readVolume, replicationAddresses, yieldPath } from './volume.ts';

const SETTLE_MS = 15_000;
/** A job that is started with less time could not be canceled and judged. */
const TRANSFER_MS_MIN = 10_000;

export async function migrateTo(operation: Operation): Promise<Outcome> {
  const guest = await findGuest(operation);
  if (guest === undefined) return failed('QEMU has exited');
  const transfer = await planTransfer(operation, guest);
  if (!transfer.ok) return canceled(transfer.fault);
  if (operation.remainingMs() < TRANSFER_MS_MIN)
    return canceled('too little time was left; raise the timeout of migrate_to');
  const { yieldMarker } = transfer.value;
  // If replication fails, this copy must not continue alone while the job could still move the guest to the other one.
  await operation.files.write(yieldMarker, '');
  const sent = await transferGuest(operation, transfer.value);
  await (sent.ok ? operation.files.write(yieldMarker, '') : operation.files.remove(yieldMarker));
  if (!sent.ok && isAlive(operation, guest.qemu))
    return judgeFailure(operation, transfer.value, sent.fault);
  if (isAlive(operation, guest.qemu)) return failed('QEMU is still running after the migration');
  await releaseState(operation, 'discard');
  return sent.ok ? success : failed(`QEMU exited during the migration: ${sent.fault}`);
}

export async function migrateFrom(operation: Operation): Promise<Outcome> {
  await operation.files.remove(await yieldPath(operation));
  const guest = await findGuest(operation);
  if (guest === undefined) return failed('the guest has not arrived on this node');
  const health = await awaitHealth(within(operation, SETTLE_MS), guest, ['busy', 'unknown']);
  if (health.kind === 'failed') return failed(health.reason);
  if (health.kind === 'busy') return failed('the guest has not resumed on this node');
  // QEMU writes the migrated UEFI variables to their file only when the guest resumes.
  return health.kind === 'running' ? adoptGuest(operation, guest) : success;
}

function canceled(reason: string): Outcome {
  return failed(`the guest was not migrated: ${reason}`, MIGRATION_CANCELED);
}

async function planTransfer(
  operation: Operation,
  guest: RunningGuest,
): Promise<Result<Transfer, string>> {
  const volume = await readVolume(operation);
  if (!volume.ok) return volume;
  const obstacle = volumeObstacle(volume.value) ?? (await guestObstacle(operation, guest));
  if (obstacle !== undefined) return fail(obstacle);
  const { resource } = volume.value;
  const addresses = await replicationAddresses(operation, resource);
  if (!addresses.ok) return addresses;
  const peer = { node: operation.migration?.target ?? '', address: addresses.value.peer };
  const login = await connectGuestPeer(runnerOf(operation), peer);
  if (!login.ok) return login;
  // Without its definition, the agent on the target would neither find nor stop the guest.
  const reached = await login.value.run(['ls', '--', operation.parameters.config]);
  return reached.ok
    ? ok({ guest, resource, peer, login: login.value, yieldMarker: await yieldPath(operation) })
    : fail(`${peer.node} (${peer.address}): ${reached.fault}`);
}

async function guestObstacle(
  operation: Operation,
  guest: RunningGuest,
): Promise<string | undefined> {
  const domain = await readDefinition(operation);
  if (!domain.ok) return domain.fault;
  if (domain.value.name !== guest.name)
    return `${operation.parameters.config} no longer describes ${guest.name}; restore its <name>`;
  const health = await awaitHealth(within(operation, SETTLE_MS), guest, ['unknown']);
  if (health.kind === 'unknown') return `libvirt is not available (${health.reason})`;
  // If the state cannot be saved here, the migration is the only way to preserve it.
  const followed = health.kind === 'running' ? await followState(operation, guest) : undefined;
  if (followed?.ok === false) operation.log('warning', describeUnsavedState(followed.fault));
  return undefined;
}

/**
 * libvirt also resumes the guest here if only the target's final response was lost. The guest may then have run there,
 * and its memory here no longer matches its disks. It continues only if QEMU has not sent all of its state, or if the
 * target confirms that it has no such guest.
 */
async function judgeFailure(
  operation: Operation,
  { guest, peer, login }: Transfer,
  reason: string,
): Promise<Outcome> {
  const health = await awaitHealth(within(operation, 2 * SETTLE_MS, 0.8), guest, [
    'busy',
    'unknown',
  ]);
  if (health.kind !== 'running' && health.kind !== 'paused')
    return failed(`the migration failed: ${reason}`);
  const progress = await virsh(
    operation,
    'qemu-monitor-command',
    guest.name,
    '{"execute":"query-migrate"}',
  );
  // QEMU reports the downtime only for a completed outgoing migration.
  if (progress.ok && !progress.value.includes('"downtime"')) return canceled(reason);
  const remote = await login.run(virshCommand('list', '--name'));
  if (remote.ok && !remote.value.split('\n').includes(guest.name)) return canceled(reason);
  await destroyGuest(operation, guest);
  return failed(
    `the guest was destroyed, because it may already have run on ${peer.node}: ${reason}`,
  );
}
