/**
 * Keeps the state area current while the guest runs on this node.
 *
 * During a migration both nodes can write to the volume, but only one has the current files. A node therefore saves
 * only while it has a record, which it creates when it sees the guest running and removes when the guest has left.
 */
import {
  fail,
  type Identity,
  ok,
  readProcessEntry,
  resourceIdentity,
  type Result,
} from '@holdfast/agent';
import { guestStateCommand, type GuestStateFiles, hasGuestState } from '@holdfast/guest';
import {
  isAlive,
  type ProcessId,
  readLiveDomain,
  type RunningGuest,
  signalAndWait,
} from './guest.ts';
import { type Operation, runCommand, within } from './operation.ts';
import { isVolumeSuspended } from './volume.ts';

type Storage = GuestStateFiles & { readonly device: string };

export const FOREIGN_GUEST =
  'the guest was started outside the cluster, and does not use the volume';

const SAVE_MS = 15_000;

function recordOf(
  operation: Operation,
): Identity<{ readonly storage: Storage; readonly watcher?: ProcessId | undefined }> {
  return resourceIdentity(operation, 'guest-state');
}

/** Saves the state and starts the process that saves each change, unless that process is running. */
export async function followState(
  operation: Operation,
  { name, qemu }: RunningGuest,
): Promise<Result<unknown, string>> {
  const record = (await recordOf(operation).recall()) ?? {};
  if (record.watcher !== undefined && isAlive(operation, record.watcher)) return ok(undefined);
  const found = record.storage ? ok(record.storage) : await readStorage(operation, name);
  if (!found.ok) return found;
  const storage = found.value;
  if (record.storage === undefined) await recordOf(operation).remember({ storage });
  if (!hasGuestState(storage)) return ok(undefined);
  const claimed = await writeState(operation, 'claim', storage);
  if (!claimed.ok) return claimed;
  const command = [...guestStateCommand('watch', storage.device, storage), `${qemu.pid}`];
  // Without the operation's tag, the process survives a timeout of this operation.
  const pid = await operation.launch(command, { directory: '/', env: { HOLDFAST_OP: '' } });
  if (pid.ok)
    await recordOf(operation).remember({
      storage,
      watcher: readProcessEntry(operation.system, pid.value),
    });
  return pid;
}

/** Ends the saving. An error is only logged, because fencing the node would not save anything either. */
export async function releaseState(
  operation: Operation,
  lastChanges: 'save' | 'discard',
): Promise<void> {
  const { storage, watcher } = (await recordOf(operation).recall()) ?? {};
  const isIdle =
    watcher === undefined || (await signalAndWait(within(operation, SAVE_MS), watcher, 'SIGTERM'));
  if (!isIdle) await signalAndWait(within(operation, 1000), watcher, 'SIGKILL');
  if (lastChanges === 'discard' || storage === undefined || !hasGuestState(storage))
    return recordOf(operation).forget();
  const saved = isIdle
    ? await writeState(operation, 'save', storage)
    : fail('an earlier write has not completed');
  if (saved.ok) await recordOf(operation).forget();
  else operation.log('error', describeUnsavedState(saved.fault));
}

export function describeUnsavedState(reason: string): string {
  return `changes to the UEFI variables and the TPM state could not be saved on the volume: ${reason}`;
}

/** The file may already describe the next start, so this queries the running guest. */
async function readStorage(operation: Operation, name: string): Promise<Result<Storage, string>> {
  const domain = await readLiveDomain(operation, name);
  if (!domain.ok) return domain;
  const { uuid, nvram, tpmDirectory, disks } = domain.value;
  const device = disks.find(({ slice }) => slice !== undefined)?.path;
  return device === undefined ? fail(FOREIGN_GUEST) : ok({ uuid, nvram, tpmDirectory, device });
}

/** I/O on a suspended volume cannot be interrupted, and would prevent its demotion. */
async function writeState(
  operation: Operation,
  action: 'claim' | 'save',
  storage: Storage,
): Promise<Result<unknown, string>> {
  if (await isVolumeSuspended(operation)) return fail('the volume is suspended');
  return runCommand(
    within(operation, SAVE_MS, 0.9),
    guestStateCommand(action, storage.device, storage),
  );
}
