/** Starts the guest with the UEFI variables and the TPM state from its volume. */
import { fail, failed, OCF, ok, type Outcome, type Result } from '@holdfast/agent';
import { type GuestDomain, guestStateCommand, hasGuestState } from '@holdfast/guest';
import { findGuest, guestRecord, readDefinition } from './guest.ts';
import { adoptGuest, monitorGuest } from './monitor.ts';
import { type Operation, runCommand, runVirtualDomain, virsh } from './operation.ts';
import { validateGuest } from './preflight.ts';
import { releaseState } from './state.ts';
import { readVolume, yieldPath } from './volume.ts';

export async function startGuest(operation: Operation): Promise<Outcome> {
  // The marker remains if the source of a migration to this node has failed.
  await operation.files.remove(await yieldPath(operation));
  if ((await findGuest(operation)) !== undefined) return monitorGuest(operation);
  const valid = await validateGuest(operation);
  if (valid.code !== OCF.ok) return valid;
  const domain = await readDefinition(operation);
  const prepared = domain.ok ? await prepare(operation, domain.value) : domain;
  if (!prepared.ok) return failed(prepared.fault);
  const started = await runVirtualDomain(operation, 'start');
  if (!started.ok) return failed(`libvirt could not start the guest: ${started.fault}`);
  const guest = await findGuest(operation);
  return guest === undefined
    ? failed('QEMU exited immediately; see its log in /var/log/libvirt/qemu')
    : adoptGuest(operation, guest);
}

async function prepare(
  operation: Operation,
  domain: GuestDomain,
): Promise<Result<unknown, string>> {
  const device = await findDevice(operation, domain);
  if (!device.ok) return device;
  // The last stop may have been unable to save, and the files are about to be replaced.
  await releaseState(operation, 'save');
  await releaseState(operation, 'discard');
  await guestRecord(operation).remember({ name: domain.name });
  if (!hasGuestState(domain)) return device;
  // VirtualDomain removes a persistent definition, and libvirt would delete the restored state with it.
  await virsh(operation, 'undefine', domain.name, '--keep-nvram', '--keep-tpm');
  const restored = await runCommand(operation, guestStateCommand('restore', device.value, domain));
  return restored.ok
    ? restored
    : fail(`cannot restore the UEFI variables and the TPM state: ${restored.fault}`);
}

async function findDevice(
  operation: Operation,
  { disks }: GuestDomain,
): Promise<Result<string, string>> {
  const volume = await readVolume(operation);
  if (!volume.ok) return volume;
  const { resource, status } = volume.value;
  if (status.role !== 'Primary')
    return fail(
      `${resource.name} is not primary on this node; colocate and order ${operation.resource} with its promotion`,
    );
  const device = `/dev/drbd${resource.volumes[0]?.minor ?? ''}`;
  const { realPath } = operation.system;
  for (const { target, path = '' } of disks)
    if ((await realPath(path)) !== (await realPath(device)))
      return fail(
        `disk ${target} is on ${path}, but ${resource.name} is ${device}; correct ${operation.parameters.config}`,
      );
  return ok(device);
}
