/** The socket methods for health checks and metrics. Devices are queried only on request. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, wallClockNow } from '@holdfast/base';
import type { NodeDevices, NodeServing } from '@holdfast/ipc';
import { openSbdDisk } from '@holdfast/sbd';
import { readMemberEntries } from '../../members/reports.ts';
import type { NodeDriver } from '../../node/driver.ts';
import { readDrbdFacts, withReportedProblems } from './drbd-facts.ts';
import { withSplitBrains } from './drbd-splits.ts';

const LEAVING: ReadonlySet<string> = new Set(['stop', 'demote', 'migrate_to']);
const REUSE_MS = 5000;
const SBD_READ_MS_MAX = 2000;

export async function apiNodeServing(world: NodeDriver): Promise<NodeServing> {
  const { parts } = world;
  // The node notices a freeze only at its next input, and this request may be the first event after the thaw.
  world.nodeInput({ kind: 'clock', wall: wallClockNow() });
  // The ring responds in order, so the node's own check is complete by then.
  if (parts.node.trust.kind === 'asking') await parts.ring.status();
  const { controller, trust } = parts.node;
  const { name } = parts.confFile.configured.self;
  const leaving = [...controller.agreement.underWay.values()]
    .filter(({ node, task }) => node === name && LEAVING.has(task))
    .map(({ resource }) => resource);
  return { isViewValid: trust.kind === 'sure', leaving };
}

let latest: { readonly at: number; readonly devices: Promise<NodeDevices> } | undefined;
/** A read of a hanging disk occupies one of the few threads that also write the state, so only one may be pending. */
let isReadingSbd = false;

export function apiNodeDevices(world: NodeDriver): Promise<NodeDevices> {
  if (latest === undefined || monotonicNow() - latest.at > REUSE_MS)
    latest = { at: monotonicNow(), devices: readDevices(world) };
  return latest.devices;
}

async function readDevices(world: NodeDriver): Promise<NodeDevices> {
  const { guard, node } = world.parts;
  const { configuration } = node.controller.store;
  const members = node.power.members.map(({ name }) => name);
  const warnings = readMemberEntries(node, 'warnings', members);
  const drbd = readDrbdFacts(configuration).then(
    (volumes) =>
      volumes && withSplitBrains(world, withReportedProblems(volumes, configuration, warnings)),
  );
  const sbd = [];
  for (const { path } of guard?.disks ?? []) sbd.push({ path, isReadable: await isReadable(path) });
  const watchdog = guard && { timeoutMs: guard.timeoutMs, msgwaitMs: guard.msgwaitMs ?? null };
  return { watchdog: watchdog ?? null, sbd, drbd: await drbd };
}

async function isReadable(path: string): Promise<boolean> {
  if (isReadingSbd) return false;
  isReadingSbd = true;
  const read = async (): Promise<boolean> => {
    const disk = await openSbdDisk(path);
    if (disk.ok) await disk.value.close().catch(() => undefined);
    isReadingSbd = false;
    return disk.ok;
  };
  return Promise.race([read(), sleep(SBD_READ_MS_MAX, false, { ref: false })]);
}
