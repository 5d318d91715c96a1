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
import { beginDeparture, isTransferIncomplete, keepGuest } from './departure.ts';
import { findGuest, isAlive, readDefinition, type RunningGuest, signalAndWait } from './guest.ts';
import { adoptGuest, awaitHealth } from './monitor.ts';
import { LOAD_FAILURE, type Operation, runnerOf, within } from './operation.ts';
import { describeUnsavedState, followState, releaseState } from './state.ts';
import { type Transfer, transferGuest, volumeObstacle } from './transfer.ts';
import { readVolume, replicationAddresses, yieldPath } from './volume.ts';

const SETTLE_MS = 15_000;
const LOGIN_SECONDS = 20;
/** A job that is started with less time could not be canceled and judged. */
const TRANSFER_MS_MIN = 10_000;

export async function migrateTo(operation: Operation): Promise<Outcome> {
  const guest = await findGuest(operation);
  if (guest === undefined) return failed('QEMU has exited');
  const transfer = await planTransfer(operation, guest);
  if (!transfer.ok) return canceled(transfer.fault);
  if (operation.remainingMs() < TRANSFER_MS_MIN)
    return canceled('too little time was left; raise the timeout of migrate_to');
  await beginDeparture(operation, guest);
  const sent = await transferGuest(operation, transfer.value);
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
  await releaseState(operation, 'discard');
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
  const login = await connectGuestPeer(runnerOf(operation), peer, LOGIN_SECONDS);
  if (!login.ok) return login;
  // Without its definition, the agent on the target would neither find nor stop the guest.
  const reached = await login.value.run([
    'sh',
    '-c',
    'ls -- "$0" && "$@"',
    operation.parameters.config,
    ...virshCommand('uri'),
  ]);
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
 * target could not load it. Until that is known, the yield marker holds back its writes to a disconnected volume.
 */
async function judgeFailure(
  operation: Operation,
  { guest, peer }: Transfer,
  reason: string,
): Promise<Outcome> {
  if (reason.startsWith(LOAD_FAILURE) || (await isTransferIncomplete(operation, guest))) {
    await keepGuest(operation, guest);
    return canceled(reason);
  }
  // A canceled operation cannot query QEMU. The stop that follows this failure does.
  if (operation.signal.aborted) return failed(`the migration was interrupted: ${reason}`);
  await signalAndWait(within(operation, SETTLE_MS), guest.qemu, 'SIGKILL');
  return failed(
    `the guest was destroyed, because it may already have run on ${peer.node}: ${reason}`,
  );
}
