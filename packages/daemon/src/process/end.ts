/** The ways in which the daemon ends: after it has left the cluster, or after a bug. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorStack, note, wallClockNow } from '@holdfast/base';
import type { Server } from '@holdfast/ipc';
import type { RingThread } from '@holdfast/ring-thread';
import type { Runners } from '@holdfast/runners';
import { HOLDFASTD_EXIT } from '../cli/exit.ts';
import type { DaemonPaths } from '../config/paths.ts';
import type { NodeDriver } from '../node/driver.ts';
import { removeLoans } from '../node/loans.ts';
import type { WatchdogGuard } from '../node/watchdog.ts';
import { outageRecorder } from '../outages/recorder.ts';
import type { SchedulerWorker } from '../scheduler/worker.ts';
import type { DaemonLog } from './log.ts';
import type { StartReport } from './start-report.ts';
import { waitOutside } from './stay-out.ts';

export type Drivers = {
  readonly guard: WatchdogGuard | undefined;
  readonly ring: RingThread;
  readonly runners: Runners;
  readonly scheduler: SchedulerWorker;
};

type Running = {
  readonly world: NodeDriver;
  readonly server: Server;
  readonly log: DaemonLog;
  readonly report: StartReport;
};

export async function closeDrivers(
  { guard, ring, runners, scheduler }: Drivers,
  keepsRing = false,
): Promise<void> {
  await Promise.all([
    guard?.disarm(),
    keepsRing || ring.close(),
    runners.close(),
    scheduler.close(),
  ]);
}

export async function endPolitely(
  { world, server, log, report }: Running,
  drivers: Drivers,
): Promise<void> {
  const { stayOut } = world.parts.node.controller.releases;
  outageRecorder(world).store(true);
  world.close();
  await Promise.all([world.parts.disk.close(), world.parts.resumeFile.close()]);
  await closeDrivers(world.parts, stayOut !== undefined);
  removeLoans(world.parts.root, log);
  await drivers.runners.releaseUnits();
  if (stayOut !== undefined) report.stayingOut(stayOut.text);
  await server.close();
  if (stayOut !== undefined) await waitOutside(stayOut, drivers.ring, log);
  log.write(note('notice', 'end', 'this node has left the cluster'));
  process.exit(HOLDFASTD_EXIT.ok);
}

/** Handles a bug in Holdfast: records it and exits. The cluster fences this node if necessary. */
export function endBroken(paths: DaemonPaths, log: DaemonLog, cause: unknown): void {
  const words = errorStack(cause);
  log.write(note('critical', 'broken', `this is a bug in Holdfast: ${words}`));
  try {
    writeFileSync(join(paths.state, `broken-${wallClockNow()}.txt`), `${words}\n`);
  } catch {
    // The error is already in the log.
  }
  process.exit(HOLDFASTD_EXIT.bug);
}
