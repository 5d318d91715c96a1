/** Checks that a host could run all guests at once, as it must after a failover. */
import { type GuestProblem, type GuestRunner, virshCommand } from './commands.ts';
import type { GuestDomain } from './domain.ts';
import { hasElement } from './elements.ts';
import { MIB } from './layout.ts';

const HOST_RESERVE_BYTES = 512 * MIB;
const QEMU_OVERHEAD_BYTES = 64 * MIB;

type Consumer = Pick<GuestDomain, 'name' | 'memoryBytes'>;

/** Counts the full size of each guest, because free memory includes the pages that running guests have yet to use. */
export async function checkGuestMemory(
  run: GuestRunner,
  domains: readonly GuestDomain[],
): Promise<GuestProblem[]> {
  const [info, running] = await Promise.all([run(['cat', '/proc/meminfo']), runningGuests(run)]);
  if (!info.ok)
    return [{ code: 'guest-memory', message: `cannot read /proc/meminfo: ${info.fault}` }];
  const bytesOf = (field: string): number =>
    Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(info.value)?.[1] ?? 0) * 1024;
  const huge = domains.filter(({ xml }) => hasElement(xml, 'memoryBacking/hugepages'));
  const others = running.filter(({ name }) => !domains.some((each) => each.name === name));
  // The other guests may be the ones that use the remaining huge pages.
  const hugeBytes = Math.max(totalOf(huge), bytesOf('Hugetlb') - totalOf(others));
  const reservedBytes =
    HOST_RESERVE_BYTES + QEMU_OVERHEAD_BYTES * (domains.length + others.length) + hugeBytes;
  const ordinary = [...domains.filter((each) => !huge.includes(each)), ...others];
  return [
    ...shortage('memory', ordinary, bytesOf('MemTotal') - reservedBytes),
    ...shortage('huge pages', huge, bytesOf('Hugetlb')),
  ];
}

async function runningGuests(run: GuestRunner): Promise<readonly Consumer[]> {
  const stats = await run(virshCommand('domstats', '--list-active', '--balloon', '--nowait'));
  return [
    ...(stats.ok ? stats.value : '').matchAll(
      /^Domain: '(.*)'\n(?: .*\n)*? +balloon\.maximum=(\d+)/gm,
    ),
  ].map(([, name = '', kibibytes]) => ({ name, memoryBytes: Number(kibibytes) * 1024 }));
}

function totalOf(guests: readonly Consumer[]): number {
  return guests.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
}

function shortage(kind: string, guests: readonly Consumer[], usableBytes: number): GuestProblem[] {
  const [needed, usable] = [
    Math.ceil(totalOf(guests) / MIB),
    Math.max(0, Math.floor(usableBytes / MIB)),
  ];
  const names = guests.map(({ name }) => name).join(', ');
  const message = `the host has ${usable} MiB of ${kind} for guests, but needs ${needed} MiB for ${names}; add ${kind}, or reduce <memory>`;
  return needed > usable ? [{ code: 'guest-memory', message }] : [];
}
