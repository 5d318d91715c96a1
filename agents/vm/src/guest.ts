/** Identifies the guest and its processes, even if libvirt is down or the definition has been changed or removed. */
import {
  errorMessage,
  fail,
  type Identity,
  type ProcessEntry,
  readProcessArguments,
  readProcessEntry,
  resourceIdentity,
  type Result,
} from '@holdfast/agent';
import { type GuestDomain, parseGuestDomain } from '@holdfast/guest';
import { type Operation, virsh, waitUntil, within } from './operation.ts';

export type ProcessId = Pick<ProcessEntry, 'pid' | 'startTime'>;
export type RunningGuest = { readonly name: string; readonly qemu: ProcessId };

const TERMINATION_MS = 3000;

/** `isLeaving` is described in departure.ts. */
export function guestRecord(
  operation: Operation,
): Identity<{ readonly name: string; readonly qemu?: ProcessId; readonly isLeaving?: true }> {
  return resourceIdentity(operation, 'guest');
}

export async function readDefinition({
  files,
  parameters: { config },
}: Operation): Promise<Result<GuestDomain, string>> {
  try {
    const text = await files.read(config);
    if (text === undefined) return fail(`${config} does not exist; copy it from the other node`);
    const domain = parseGuestDomain(text);
    return domain.ok ? domain : fail(`${config}: ${domain.fault}`);
  } catch (cause) {
    return fail(`cannot read ${config}: ${errorMessage(cause)}`);
  }
}

export async function readLiveDomain(
  operation: Operation,
  name: string,
): Promise<Result<GuestDomain, string>> {
  const dumped = await virsh(operation, 'dumpxml', name);
  return dumped.ok ? parseGuestDomain(dumped.value) : dumped;
}

/** A process that is exiting has no arguments but may still have the volume open, so the record comes first. */
export async function findGuest(operation: Operation): Promise<RunningGuest | undefined> {
  const { name, qemu } = (await guestRecord(operation).recall()) ?? {};
  if (name !== undefined && qemu !== undefined && isAlive(operation, qemu)) return { name, qemu };
  const domain = await readDefinition(operation);
  const found = findQemu(operation, [name, domain.ok ? domain.value.name : undefined]);
  if (found !== undefined) await guestRecord(operation).remember(found);
  return found;
}

/** Any user can run a guest with the same name, but only the system's libvirt can write the PID file. */
function findQemu(
  { system }: Operation,
  names: readonly (string | undefined)[],
): RunningGuest | undefined {
  for (const name of names.filter((each) => each !== undefined)) {
    const entry = readProcessEntry(system, Number(system.read(`/run/libvirt/qemu/${name}.pid`)));
    if (entry === undefined) continue;
    const { pid, startTime } = entry;
    if (
      readProcessArguments(system, pid).some((word) =>
        `${word},`.startsWith(`guest=${name.replaceAll(',', ',,')},`),
      )
    )
      return { name, qemu: { pid, startTime } };
  }
  return undefined;
}

export function isAlive({ system }: Operation, { pid, startTime }: ProcessId): boolean {
  return readProcessEntry(system, pid)?.startTime === startTime;
}

/** Returns whether the process has exited. */
export async function signalAndWait(
  operation: Operation,
  target: ProcessId,
  signal: 'SIGTERM' | 'SIGKILL',
): Promise<boolean> {
  if (isAlive(operation, target)) await operation.processes.signal(target.pid, signal);
  return waitUntil(operation, () => !isAlive(operation, target));
}

export async function destroyGuest(operation: Operation, { qemu }: RunningGuest): Promise<boolean> {
  return (
    (await signalAndWait(within(operation, TERMINATION_MS), qemu, 'SIGTERM')) ||
    signalAndWait(operation, qemu, 'SIGKILL')
  );
}
