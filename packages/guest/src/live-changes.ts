/** Finds what a running guest has but its definition lacks. The cluster starts the guest only from the definition. */
import { shellLine } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import type { GuestProblem } from './commands.ts';
import { type GuestDisk, type GuestDomain, isWritableDisk } from './domain.ts';
import { elementsAt, valueAt } from './elements.ts';

type Definition = {
  readonly resource: string;
  readonly path: string;
  readonly domain: GuestDomain;
};

const LISTED_MAX = 4;

/** The devices that can be attached to a running guest, without those that libvirt adds by itself. */
const DEVICES: readonly (readonly [element: string, label: string, ...identity: string[]])[] = [
  ['disk', 'medium', 'source@volume', 'source@file', 'source@dev', 'source@name'],
  ['interface', 'network interface on', 'source@network', 'source@bridge', 'source@dev', '@type'],
  ['hostdev', 'host device of type', '@type'],
  ['filesystem', 'shared directory', 'target@dir'],
  ['input', 'input device', 'source@evdev', 'source@dev'],
  ['redirdev', 'USB redirection of type', '@type'],
  ['shmem', 'shared memory', '@name'],
  ['memory', 'memory module of type', '@model'],
  ['rng', 'random number generator of type', 'backend@model'],
];

export function guestLiveChanges(live: GuestDomain, definition: Definition): GuestProblem[] {
  const { resource, domain } = definition;
  const problems: GuestProblem[] = [];
  const local = live.disks.filter(({ slice }) => slice === undefined);
  const [first] = local;
  if (first !== undefined) {
    const disks = listOf(local.map(({ target, path, type }) => `${target} (${path ?? type})`));
    problems.push({
      code: 'guest-local-disk',
      message: `the guest writes to ${disks} without replication, and will lack that data after its next start; ${diskAdvice(first, live, definition)}`,
    });
  }
  const added = additions(live, domain);
  if (added.length > 0)
    problems.push({
      code: 'guest-live-change',
      message: `the next start drops what the guest's definition lacks: ${listOf(added)}; remove it from the running guest, or add it with ${shellLine('crm', 'vm', 'edit', resource)}`,
    });
  return problems;
}

function diskAdvice(
  { target }: GuestDisk,
  live: GuestDomain,
  { resource, path, domain }: Definition,
): string {
  const slice = domain.disks.find((each) => each.target === target)?.slice;
  // After an edit that renames a disk, its place on the volume is still in use under the old name.
  if (slice && live.disks.every((each) => each.slice?.offsetBytes !== slice.offsetBytes)) {
    const place = shellLine('xmllint', '--xpath', `//disk[target/@dev="${target}"]`, path);
    return `if ${target} is a copy of the replicated disk, overwrite the latter with it: ${place} | ${shellLine('virsh', 'blockcopy', live.name, target)} --xml /dev/stdin --reuse-external --wait --pivot`;
  }
  return `to replicate ${target}, run ${shellLine('crm', 'setup', 'remove', resource)}, attach it again and repeat crm setup vm; otherwise unmount it in the guest, and run on that node: ${shellLine('virsh', 'detach-disk', live.name, target)}`;
}

function additions(live: GuestDomain, defined: GuestDomain): readonly string[] {
  const added = devicesOf(live.xml);
  for (const device of devicesOf(defined.xml))
    if (added.includes(device)) added.splice(added.indexOf(device), 1);
  const [now, next] = [cpuCount(live.xml), cpuCount(defined.xml)];
  return now > next ? [...added, `${now - next} of ${now} CPUs`] : added;
}

function devicesOf(xml: XmlElement): string[] {
  return DEVICES.flatMap(([element, label, ...identity]) =>
    elementsAt(xml, `devices/${element}`)
      .filter((device) => !isWritableDisk(device))
      .flatMap((device) => valueAt(device, ...identity) ?? [])
      .map((value) => `${label} ${value}`),
  );
}

function cpuCount(xml: XmlElement): number {
  return Number(valueAt(xml, 'vcpu@current', 'vcpu'));
}

function listOf(items: readonly string[]): string {
  const rest = items.length > LISTED_MAX ? ` and ${items.length - LISTED_MAX} more` : '';
  return items.slice(0, LISTED_MAX).join(', ') + rest;
}
