/** Derives from the configuration what other resources provide once they have started. */
import { isIP } from 'node:net';
import { isBlockStorageAgent } from '@holdfast/base';
import { canonicalAddress } from '@holdfast/base/addresses';
import type { Operation } from '@holdfast/executor';
import type { PreflightRequest } from './request.ts';

/** These agents build devices on top of disks, and attach no disk. */
const STACKING_AGENT = /^(volume$|drbd|lvm|crypt|mdraid|raid1|zfs)/i;

export function otherResources({ op, resources }: PreflightRequest): readonly Operation[] {
  return resources.flatMap((each) => (each.op.resource === op.resource ? [] : each.op));
}

/** Returns the mount point or link that a resource creates. */
export function providedPath({ agent: { type }, parameters }: Operation): string | undefined {
  if (/\.(auto)?mount$/.test(type)) return unitPath(type);
  if (type === 'ZFS') return `/${parameters['pool'] ?? ''}`;
  if (type === 'symlink') return parameters['link'];
  const path = /^filesystem$/i.test(type)
    ? parameters['directory']
    : (parameters['mountpoint'] ?? parameters['mount_point']);
  return path?.startsWith('/') === true ? path : undefined;
}

/** Returns the path after which a mount or device unit is named. */
export function unitPath(unit: string): string {
  const bytes = `/${unit.replace(/\.\w+$/, '')}`
    .replaceAll('-', '/')
    .replace(/\\x([\da-f]{2})/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  return Buffer.from(bytes, 'latin1').toString();
}

/** Returns a resource that may create the block device. */
export function storageProvider(request: PreflightRequest, device: string): string | undefined {
  const isDisk = /^\/dev\/(sd|x?vd|nvme|disk\/by-(path|id\/(scsi|wwn|ata)))/.test(device);
  return otherResources(request).find(
    ({ agent }) => isBlockStorageAgent(agent) && !(isDisk && STACKING_AGENT.test(agent.type)),
  )?.resource;
}

/** Returns true if another resource has the address or interface as a parameter with one of these names. */
export function isProvided(
  request: PreflightRequest,
  names: readonly string[],
  value: string,
): boolean {
  return otherResources(request).some(({ parameters }) =>
    names.some((name) => parameters[name]?.toLowerCase() === value),
  );
}

export function floatingAddresses({ resources }: PreflightRequest): readonly string[] {
  return resources
    .flatMap(({ op: { parameters } }) => parameters['ip'] ?? parameters['ipv6addr'] ?? [])
    .filter((ip) => isIP(ip) !== 0)
    .map(canonicalAddress);
}
