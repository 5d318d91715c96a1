/**
 * Tests whether the disks of the data and the WAL accept writes. The monitor's queries cannot show this, because the
 * server answers them from memory. A write to a hung disk blocks a thread of this process until the disk returns, so
 * there is only one probe at a time, and it may outlast many monitors.
 *
 * The probe flushes a new timestamp of the directory, which is the smallest write that a filesystem offers: one block
 * in its journal. Overwriting a file would change a timestamp too, and creating one changes several more blocks. The
 * probe needs no free space, so disk.ts looks at that.
 */
import { access, constants, open, stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PostgresWorld } from '../world.ts';

export type PostgresWriteFault = {
  readonly kind: 'full' | 'broken' | 'slow' | 'hung';
  readonly text: string;
};

type Probe = {
  path: string;
  /** When the probe started or, if later, when the server last flushed WAL during the probe. */
  since: number;
  location?: bigint | undefined;
  running?: Promise<void> | undefined;
  fault?: PostgresWriteFault | undefined;
};

const EVERY_MS = 5000;
const WAIT_MS = 100;
/** If storage stalls under both nodes, the standby withdraws before the primary would yield to it. */
const LIMIT_MS = { slow: 20_000, hung: 30_000 };

/** Other errors, such as a missing directory, show nothing about the disk. */
const FAULTS = new Map<unknown, readonly [PostgresWriteFault['kind'], string]>([
  ['ENOSPC', ['full', 'is full; free some space']],
  ['EROFS', ['broken', 'is read-only; see the kernel log']],
  ['EIO', ['broken', 'reports I/O errors; see the kernel log']],
]);

/** The latest probes, keyed by data directory. */
const probes = new Map<string, Probe>();

/** Starts a probe if one is due, and waits briefly for it. */
export async function probePostgresWrites({
  settings: { data },
  monotonicNow,
  now,
}: PostgresWorld): Promise<void> {
  const probe: Probe = probes.get(data) ?? { path: data, since: -Infinity };
  probes.set(data, probe);
  if (probe.running === undefined && monotonicNow() - probe.since >= EVERY_MS) {
    probe.since = monotonicNow();
    probe.running = writeToEach(probe, [data, `${data}/pg_wal`], now() / 1000);
  }
  if (probe.running !== undefined)
    await Promise.race([probe.running, sleep(WAIT_MS, undefined, { ref: false })]);
}

/** A disk is only busy for as long as the server flushes WAL. */
export function notePostgresFlush(
  { settings, monotonicNow }: PostgresWorld,
  location: bigint,
): void {
  const probe = probes.get(settings.data);
  if (probe === undefined) return;
  if (probe.running !== undefined && probe.location !== location) probe.since = monotonicNow();
  probe.location = location;
}

/** Returns the result of the latest probe, without touching the disk. */
export function knownPostgresWriteFault({
  settings,
  monotonicNow,
}: PostgresWorld): PostgresWriteFault | undefined {
  const probe = probes.get(settings.data);
  if (probe?.running === undefined) return probe?.fault;
  const kind = (['hung', 'slow'] as const).find(
    (each) => monotonicNow() - probe.since >= LIMIT_MS[each],
  );
  if (kind === undefined) return probe.fault;
  const text = `the disk of ${probe.path} has not completed a write within ${LIMIT_MS[kind] / 1000} s; see the kernel log`;
  return { kind, text };
}

/** Returns true if any write would fail or block. A full disk still permits some. */
export function isPostgresDiskUnusable(world: PostgresWorld): boolean {
  const fault = knownPostgresWriteFault(world);
  return fault?.kind === 'broken' || fault?.kind === 'hung';
}

async function writeToEach(probe: Probe, paths: readonly string[], seconds: number): Promise<void> {
  const devices = new Set<number>();
  let fault: PostgresWriteFault | undefined;
  for (const path of paths) {
    probe.path = path;
    fault ??= await writeOncePerDevice(path, devices, seconds).then(
      () => undefined,
      (cause: unknown) => faultOf(path, cause),
    );
  }
  probe.fault = fault;
  probe.running = undefined;
}

async function writeOncePerDevice(
  path: string,
  written: Set<number>,
  seconds: number,
): Promise<void> {
  const { dev } = await stat(path);
  // Another mount of the same device may be read-only.
  if (written.has(dev)) return access(path, constants.W_OK);
  const directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    await directory.utimes(seconds, seconds);
    await directory.sync();
    written.add(dev);
  } finally {
    await directory.close();
  }
}

function faultOf(path: string, cause: unknown): PostgresWriteFault | undefined {
  const known = FAULTS.get((cause as NodeJS.ErrnoException).code);
  return known && { kind: known[0], text: `the disk of ${path} ${known[1]}` };
}
