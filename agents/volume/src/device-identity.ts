/**
 * Follows a resource that DRBD 9 renames while it is up (`drbdsetup rename-resource`). Minor numbers are reused, so the
 * device is identified by its disk sequence number as well, which needs Linux 5.15.
 */
import {
  describeFailedCommand,
  type Identity,
  resourceIdentity,
  UnknownStateError,
} from '@holdfast/agent';
import { type DrbdResource, parseDrbdJson } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

type Device = { readonly minor: number; readonly sequence: string };
type KernelResource = {
  readonly name: string;
  readonly devices?: readonly { readonly minor: number }[];
};

/** The minor number comes from the kernel, because drbd.conf may have changed since the resource was brought up. */
export async function rememberDevice(
  context: VolumeContext,
  { name }: DrbdResource,
): Promise<void> {
  if (!/^version: (?!8\.)/.test(context.system?.read('/proc/drbd') ?? '')) return;
  if ((await recallMinor(context)) !== undefined) return;
  const [device] = (await listKernelResources(context).catch(() => []))
    .filter((each) => each.name === name)
    .flatMap(({ devices = [] }) => devices);
  if (device === undefined) return;
  const sequence = readSequence(context, device.minor);
  if (sequence !== undefined) await identityOf(context).remember({ minor: device.minor, sequence });
}

/**
 * Returns the resource under its new name, or undefined if it has not been renamed. Throws if the device exists but
 * DRBD cannot be queried, because it may be a primary.
 */
export async function findRenamedResource(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<DrbdResource | undefined> {
  const minor = await recallMinor(context);
  if (minor === undefined) return undefined;
  const found = (await listKernelResources(context)).find(({ devices = [] }) =>
    devices.some((each) => each.minor === minor),
  );
  return found === undefined || found.name === resource.name
    ? undefined
    : { ...resource, name: found.name };
}

function identityOf(context: VolumeContext): Identity<Device> {
  return resourceIdentity(context, 'drbd');
}

async function recallMinor(context: VolumeContext): Promise<number | undefined> {
  const { minor, sequence } = (await identityOf(context).recall()) ?? {};
  return minor !== undefined && readSequence(context, minor) === sequence ? minor : undefined;
}

function readSequence({ system }: VolumeContext, minor: number): string | undefined {
  return system?.read(`/sys/block/drbd${minor}/diskseq`);
}

async function listKernelResources({ run }: VolumeContext): Promise<readonly KernelResource[]> {
  const ran = await run(['drbdsetup', 'status', '--json']);
  if (ran.code !== 0)
    throw new UnknownStateError(`cannot list the DRBD resources: ${describeFailedCommand(ran)}`);
  return parseDrbdJson(ran.stdout) as readonly KernelResource[];
}
