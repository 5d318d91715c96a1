#!/usr/bin/env node
/** The entry point and composition root of holdfastd, the daemon that runs on each cluster node. */
import { fail, formatProgramHelp, note, ok, type Result } from '@holdfast/base';
import { compactHeapWhenIdle, reduceMemoryUse } from '@holdfast/base/idle-collection';
import { installedVersion } from '@holdfast/base/installation';
import { isConfinedNode } from '@holdfast/base/confinement';
import { allowSlowConnections } from '@holdfast/base/connections';
import { readConfiguration } from '@holdfast/cib';
import type { SbdAnnouncement } from '@holdfast/fencing';
import { socketPath } from '@holdfast/ipc';
import type { NodeDisk } from '@holdfast/node';
import { protectFromOomKiller, sharePriorityWith } from '@holdfast/runners';
import { startRingThread } from '@holdfast/ring-thread';
import { describeUdpFault } from '@holdfast/transport-udp';
import { IncidentWatch } from './incidents/watch.ts';
import { PatchCoordinator } from './patch/coordinator.ts';
import { AlertCaller } from './node/alert-caller.ts';
import { openRunners } from './node/open-runners.ts';
import { linkCorosyncConf } from './config/conf-link.ts';
import { ConfFile } from './config/conf-file.ts';
import { DecisionRecorder } from './storage/decision-recorder.ts';
import { reportDiskFaults } from './members/disk-reports.ts';
import { watchTemporarySettings } from './members/abandoned-settings.ts';
import { watchHungDisks } from './members/open-hung-disks.ts';
import { HOLDFASTD_EXIT, refuseToStart, type StartFault } from './cli/exit.ts';
import { openWatchdogGuard } from './node/watchdog.ts';
import { ActiveResourcesFile } from './storage/active-resources.ts';
import { KeptAttributesFile } from './storage/saved-attributes.ts';
import { type CleanStart, endLeftoverOperations } from './node/leftover-operations.ts';
import { configureDaemonInTime, waitForDaemonAddress } from './config/local-address.ts';
import { type DaemonLog, openLog } from './process/log.ts';
import { type HoldfastdOptions, parseHoldfastdOptions, HOLDFASTD_HELP } from './cli/options.ts';
import { type DaemonPaths, pathsUnder } from './config/paths.ts';
import { timeConflicts } from './config/timeout-conflicts.ts';
import { canMissPauses } from './node/hardware-clock.ts';
import { openNodeMachine } from './node/open.ts';
import { prepareDirectories, type PreparedState } from './storage/prepare-directories.ts';
import { onHangup, reloadRing } from './config/reload.ts';
import { ringOptions } from './config/ring-options.ts';
import { ownSbdAnnouncement } from './node/sbd-watch.ts';
import { checkDaemonStart } from './cli/start-check.ts';
import { takeSchedulerReply } from './scheduler/reply.ts';
import { startSchedulerWorker } from './scheduler/worker.ts';
import { type DaemonConfiguration, describeStart } from './config/node-configuration.ts';
import { nodeBootId } from './process/boot-id.ts';
import { resetDaemonProcess } from './process/inherited-state.ts';
import { StateDisk } from './storage/state-disk.ts';
import { openSockets } from './api/sockets.ts';
import { NodeDriver } from './node/driver.ts';
import { StartReport } from './process/start-report.ts';
import { closeDrivers, type Drivers, endBroken, endPolitely } from './process/end.ts';
import { isStderrJournal } from './process/journal.ts';

async function main(): Promise<void> {
  resetDaemonProcess();
  const invocation = parseHoldfastdOptions(process.argv.slice(2));
  if (!invocation.ok) {
    const fault = { code: HOLDFASTD_EXIT.usage, sentences: [invocation.fault] };
    if (isStderrJournal()) new StartReport(socketPath(process.env)).failed(fault);
    refuseToStart(fault);
    return;
  }
  switch (invocation.value.kind) {
    case 'help':
      process.stdout.write(formatProgramHelp(HOLDFASTD_HELP));
      return;
    case 'version':
      process.stdout.write(`holdfastd ${installedVersion()}\n`);
      return;
    case 'check':
    case 'check-json':
      await checkDaemonStart(invocation.value.options, invocation.value.kind === 'check-json');
      return;
    case 'run': {
      allowSlowConnections();
      reduceMemoryUse();
      compactHeapWhenIdle();
      protectFromOomKiller();
      sharePriorityWith(process.pid);
      const started = await start(invocation.value.options);
      if (!started.ok) refuseToStart(started.fault);
    }
  }
}

async function start(options: HoldfastdOptions): Promise<Result<undefined, StartFault>> {
  const paths = pathsUnder(options.root, options.configuration);
  const report = new StartReport(paths.socket);
  const configured = await configureDaemonInTime(paths, options, report);
  const started = configured.ok ? await run(options, paths, configured.value, report) : configured;
  if (started.ok) report.started();
  else report.failed(started.fault);
  return started;
}

/** The daemon's run-time state, as used by driver callbacks, and its fatal error handler. */
type Life = {
  world: NodeDriver | undefined;
  readonly log: DaemonLog;
  readonly onBroken: (cause: unknown) => void;
};

type WorldDrivers = {
  readonly life: Life;
  readonly drivers: Drivers;
  readonly sbd: SbdAnnouncement;
};

async function run(
  options: HoldfastdOptions,
  paths: DaemonPaths,
  configured: DaemonConfiguration,
  report: StartReport,
): Promise<Result<undefined, StartFault>> {
  const prepared = await prepareDirectories(paths);
  if (!prepared.ok) return prepared;
  const disk = prepared.value;
  const { conf, self, addresses } = configured;
  const log = openLog(paths.log, self.name, !options.isQuiet);
  if (log.refusal !== undefined) return fail({ code: HOLDFASTD_EXIT.io, sentences: [log.refusal] });
  const warnings = configured.warnings.map((text) => note('warning', 'configuration', text));
  for (const each of [...warnings, ...linkCorosyncConf(paths.root, conf)]) log.write(each);
  for (const sentence of disk.trouble) log.write(note('error', 'disk', sentence));
  await waitForDaemonAddress(addresses, log, report);
  const life: Life = {
    world: undefined,
    log,
    onBroken: (cause) => {
      endBroken(paths, log, cause);
    },
  };
  const { configuration } = readConfiguration(disk.root);
  const guard = await openWatchdogGuard({
    paths,
    node: self.name,
    log,
    configuration,
    conf,
    onLeave: () => void life.world?.request({ kind: 'stop' }),
  });
  if (!guard.ok) return guard;
  const sbd = await ownSbdAnnouncement(guard.value?.disks ?? [], configuration);
  const opened = await openRing({ paths, configured, disk }, life);
  if (!opened.ok) {
    await guard.value?.disarm();
    return opened;
  }
  const { ring, interrupted } = opened.value;
  const drivers: Drivers = { guard: guard.value, ring, ...openDrivers(paths, life, sbd) };
  const world = openWorld(paths, configured, { ...disk, interrupted }, { life, drivers, sbd });
  const parts = { world, runners: drivers.runners, version: installedVersion() };
  // Install the signal handlers first: a client may send signals as soon as it sees the socket.
  attendSignals(world, life);
  const server = await openSockets(paths, parts);
  if (!server.ok) {
    await closeDrivers(drivers);
    return server;
  }
  world.parts.left.then(
    () => endPolitely({ world, server: server.value, log, report }, drivers),
    life.onBroken,
  );
  log.write(note('notice', 'start', describeStart(configured)));
  world.start();
  startWatches(world, drivers);
  return ok(undefined);
}

function startWatches(world: NodeDriver, { runners, guard }: Drivers): void {
  watchHungDisks(world);
  watchTemporarySettings(world);
  void new IncidentWatch(world, runners).run();
  new PatchCoordinator(world).start();
  guard?.begin(world.parts);
}

/**
 * Creates the ring thread with its sockets open; the thread waits for `start`. On success, no agent processes from an
 * earlier daemon are still running on this host.
 */
async function openRing(
  {
    paths,
    configured,
    disk,
  }: { paths: DaemonPaths; configured: DaemonConfiguration; disk: PreparedState },
  life: Life,
): Promise<Result<CleanStart, StartFault>> {
  const { conf, self } = configured;
  const { log } = life;
  const opened = await startRingThread(ringOptions(paths, configured, disk), {
    // Copy the payload: the node may hold on to the event while it checks that its view is still valid, but the ring
    // does not keep the buffer.
    onDelivered: (from, payload) =>
      life.world?.nodeInput({
        kind: 'ring',
        event: { kind: 'delivered', from, payload: payload.slice() },
      }),
    onMembership: (event) => life.world?.nodeInput({ kind: 'ring', event }),
    onIncompatible: (event) => life.world?.nodeInput({ kind: 'ring', event }),
    onRefused: (count, why) => {
      log.write(note('error', 'ring-refused', `the ring rejected ${count} messages: ${why}`));
    },
    onLink: (event) => life.world?.onLinkEvent(event),
    onNote: log.write,
    onBroken: life.onBroken,
  });
  if (opened.ok) return endLeftoverOperations(opened.thread, paths.root, log);
  const sentence = `${conf.file}:${self.line}: ${describeUdpFault(opened.fault)}`;
  return fail({ code: HOLDFASTD_EXIT.unavailable, sentences: [sentence] });
}

function openDrivers(
  paths: DaemonPaths,
  life: Life,
  sbd: SbdAnnouncement,
): Omit<Drivers, 'ring' | 'guard'> {
  const runners = openRunners(paths, life, sbd);
  const scheduler = startSchedulerWorker((reply) => {
    if (life.world !== undefined) takeSchedulerReply(life.world, reply);
  });
  return { runners, scheduler };
}

function openWorld(
  paths: DaemonPaths,
  configured: DaemonConfiguration,
  disk: NodeDisk & PreparedState,
  { life, drivers, sbd }: WorldDrivers,
): NodeDriver {
  const attributes = new KeptAttributesFile(paths.run, life.log);
  const active = new ActiveResourcesFile(paths.run, life.log);
  const kept = { attributes: attributes.read(), active: active.read() };
  const left = { ...disk, ...kept, stopped: attributes.takeStoppedNodes() };
  let onLeft = (): void => undefined;
  const hasLeft = new Promise<void>((resolve) => {
    onLeft = resolve;
  });
  const stateDisk = new StateDisk(
    paths,
    life.log.write,
    reportDiskFaults(paths.state, () => life.world),
  );
  const node = openNodeMachine(configured, left, {
    watchdogMs: drivers.guard?.promisedMs,
    sbd,
    bootId: nodeBootId(paths.run),
    canMissPauses: canMissPauses(paths.root),
    canBorrowAddresses: !isConfinedNode(paths.root),
  });
  life.log.maskQuotationsOf(() => node.controller.store.root);
  const world: NodeDriver = new NodeDriver({
    root: paths.root,
    node,
    ...drivers,
    attributes,
    active,
    alerts: new AlertCaller(drivers.runners, life.log, () => life.world?.diagnostics.update()),
    log: life.log,
    confFile: new ConfFile(configured, (conf) =>
      timeConflicts(world.parts, node.controller.store.configuration, conf),
    ),
    onTakenOver: () => {
      void reloadRing(world.parts);
    },
    disk: stateDisk,
    resumeFile: disk.resumeFile,
    decisions: new DecisionRecorder(configured.self.name, stateDisk.decisions),
    left: hasLeft,
    onLeft,
    onEndAtOnce: (code) => {
      process.exit(HOLDFASTD_EXIT[code]);
    },
    onBroken: life.onBroken,
  });
  life.world = world;
  return world;
}

/**
 * On the first SIGTERM or SIGINT, the daemon leaves the cluster cleanly; on the second, it exits immediately. On
 * SIGHUP, it rereads its files.
 */
function attendSignals(world: NodeDriver, life: Life): void {
  process.on('uncaughtException', life.onBroken);
  process.on('SIGHUP', () => void onHangup(world));
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    let count = 0;
    process.on(signal, () => {
      count += 1;
      if (count > 1) process.exit(HOLDFASTD_EXIT.ok);
      const text = `${signal}: leaving the cluster after moving this node's resources`;
      life.log.write(note('notice', 'signal', text));
      void world.request({ kind: 'stop' });
    });
  }
}

await main();
