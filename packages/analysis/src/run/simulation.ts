/** Starts a simulated copy of the cluster, injects failures, and runs it until nothing changes any more. */
import {
  formatCibVersion,
  isHotStandbyOnly,
  readCibVersion,
  removeCibConstraints,
} from '@holdfast/cib';
import { confArbitratorDevice } from '@holdfast/corosync-conf';
import { readNodeMachine } from '@holdfast/node';
import {
  ARBITRATOR,
  createWorld,
  type Host,
  type Level,
  ownershipLimits,
  type Range,
  watchOwnership,
  type World,
} from '@holdfast/world';
import type { Design } from '../design/design.ts';
import type { Fault } from '../failures.ts';
import { findPart } from '../layout/model.ts';
import { connectClients, followBorrowers } from './loans.ts';
import { type Recording, servingInstances, servingNodes, startRecording } from './recorder.ts';

export type Simulation = {
  readonly design: Design;
  readonly world: World;
  readonly recording: Recording;
};

export type RunOptions = { readonly seed: number; readonly level: Level };

const STEP_MS = 500;
/** A cluster that is still changing after this time is reported as unsettled. */
const HORIZON_MS = 2 * 3_600_000;
/** A node that the cluster has switched off this many times is in a fencing loop. */
export const LOOP_COUNT = 3;
/** The default delay after which systemd restarts a service that has crashed, plus the daemon's startup time. */
const RESTART_MS = 1000;
/** Covers the retry delays of the daemon, and the time for a membership to take effect. */
const MARGIN_MS = 5000;

/** Returns a cluster that has started its resources. */
export function startSimulation(design: Design, { seed, level }: RunOptions): Simulation {
  const { hosts, wiring, layout, configuration, services } = design;
  const { boot, start, stop } = layout.times;
  const timing = {
    bootMs: around(boot),
    startMs: [around(start)],
    stopMs: [around(stop)],
    scheduleMs: [[5, 50]],
  } as const;
  const world = createWorld({ seed, level, hosts, wiring, timing });
  connectClients(design, world);
  const simulation = {
    design,
    world,
    recording: startRecording(world, followBorrowers(design, world)),
  };
  // Such a cluster accepts only resources that may be active on two nodes.
  const isWaived = isHotStandbyOnly(configuration);
  watchOwnership(world, ownershipLimits(configuration), () => isWaived);
  restartCrashedDaemons(world);
  // A restarted arbitrator's vote does not count for the first one and a half heartbeat intervals.
  world.run(2 * (confArbitratorDevice(design.conf.quorum)?.timeoutMs ?? 0));
  settle(simulation, MARGIN_MS);
  removePins(simulation);
  // The seed also determines at which point between two heartbeats or monitors the failure occurs.
  world.run(world.random('analysis').below(MARGIN_MS));
  const serving = services.map((service) => [service, servingNodes(world, service)] as const);
  simulation.recording.watched = new Map(serving.filter(([, nodes]) => nodes.length > 0));
  return simulation;
}

function removePins(simulation: Simulation): void {
  const { design, world, recording } = simulation;
  const host = world.hosts.find(({ daemon }) => daemon !== undefined);
  if (design.pins.length === 0 || host?.daemon === undefined) return;
  const { root } = readNodeMachine(host.daemon.node);
  host.request('remove-pins', {
    kind: 'replace-configuration',
    base: formatCibVersion(readCibVersion(root)),
    root: removeCibConstraints(root, design.pins),
    user: 'holdfast',
  });
  recording.changedAt = world.now();
  settle(simulation, MARGIN_MS);
}

function around(lengthMs: number): Range {
  return [Math.round(0.9 * lengthMs), Math.round(1.1 * lengthMs)];
}

function restartCrashedDaemons(world: World): void {
  world.on('daemon-ended', ({ node, how }) => {
    const host = world.host(node);
    if (how !== 'crashed') return;
    host.later(RESTART_MS, () => {
      host.startDaemon();
    });
  });
}

/** Injects the fault and runs the cluster. Returns false if the cluster never settles. */
export function runFault(simulation: Simulation, fault: Fault): boolean {
  const { design, world, recording } = simulation;
  recording.changedAt = world.now();
  inject(simulation, fault);
  if (fault.kind === 'service-crash') {
    const monitorMs = design.services.find(({ id }) => id === fault.service)?.monitorMs ?? 0;
    const until = world.now() + Math.min(monitorMs, HORIZON_MS);
    const injectedAt = recording.changedAt;
    while (world.now() < until && recording.changedAt === injectedAt && world.run(STEP_MS));
  }
  if (fault.kind === 'outage') {
    world.run(fault.lengthMs);
    for (const element of fault.returning) world.hardware.repair(element);
    recording.changedAt = world.now();
  }
  return settle(simulation, quietTimeOf(design));
}

function inject({ design, world }: Simulation, fault: Fault): void {
  switch (fault.kind) {
    case 'hardware':
    case 'outage':
      for (const element of fault.elements) world.hardware.fail(element);
      return;
    case 'silent':
      world.devices.setBehavior(fault.controller, 'silent');
      return;
    case 'hang':
      world.host(fault.node).freeze(4 * HORIZON_MS);
      if (findPart(design.layout, ARBITRATOR)?.node === fault.node)
        hangArbitrator(world, fault.node);
      return;
    case 'reset':
      world.host(fault.node).reset();
      return;
    case 'daemon-crash':
      world.host(fault.node).crashDaemon();
      return;
    case 'service-crash':
      for (const { host, resource } of firstInstanceOf(design, world, fault.service))
        host.services.crash(resource);
      return;
    case 'stop-failure':
      for (const { host, resource } of firstInstanceOf(design, world, fault.service))
        failStop(world, host, resource);
      return;
  }
}

function hangArbitrator(world: World, node: string): void {
  world.hardware.fail(ARBITRATOR);
  world.on('daemon-started', (event) => {
    if (event.node === node) world.hardware.repair(ARBITRATOR);
  });
}

/** Returns a list with one working instance of the service, or an empty list if an earlier failure has stopped it. */
function firstInstanceOf(
  { services }: Design,
  { hosts }: World,
  id: string,
): readonly { readonly host: Host; readonly resource: string }[] {
  return services
    .filter((service) => service.id === id)
    .flatMap((service) =>
      hosts.flatMap((host) =>
        servingInstances(host, service).map((resource) => ({ host, resource })),
      ),
    )
    .slice(0, 1);
}

/** Puts the node in standby until its next reboot, and makes the resulting stop of the service fail. */
function failStop(world: World, host: Host, resource: string): void {
  const node = host.name;
  world.agentFaults.add({ task: 'stop', effect: 'fails', node, resource, times: Infinity });
  world.on('powered-off', (event) => {
    if (event.node === node) world.agentFaults.clear();
  });
  const update = { kind: 'set', name: { exact: 'standby' }, node, value: 'on' } as const;
  host.request(`standby-${world.now()}`, { kind: 'update-attributes', update });
}

/** Returns the longest time for which the cluster can wait for a timeout without any visible change. */
function quietTimeOf({ conf: { totem, quorum }, hosts }: Design): number {
  const device = confArbitratorDevice(quorum);
  const timeouts = [
    totem.effectiveTokenMs + totem.effectiveConsensusMs,
    device === undefined ? 0 : Math.max(device.syncTimeoutMs, 2 * device.timeoutMs),
    quorum.lastManStanding && !quorum.twoNode ? quorum.lastManStandingWindowMs : 0,
    Math.max(...hosts.map(({ watchdogMs }) => watchdogMs ?? 0)),
  ];
  return timeouts.reduce((sum, each) => sum + each, MARGIN_MS);
}

function settle(simulation: Simulation, quietMs: number): boolean {
  const { world, recording } = simulation;
  const until = world.now() + HORIZON_MS;
  while (world.run(STEP_MS) && world.now() < until && loopingNodes(recording).length === 0) {
    if (world.now() - recording.changedAt >= quietMs && !isBusy(simulation)) return true;
  }
  return false;
}

export function loopingNodes({ powerOffs }: Recording): readonly string[] {
  const forced = powerOffs
    .filter(({ cause }) => cause === 'fence' || cause === 'watchdog')
    .map(({ node }) => node);
  return [...new Set(forced)].filter(
    (node) => forced.filter((each) => each === node).length >= LOOP_COUNT,
  );
}

/** Returns true while a node boots or waits to resume, an agent runs, or fencing has not yet failed on all its levels. */
function isBusy({
  design,
  world,
  recording: { booting, operations, unfenceable },
}: Simulation): boolean {
  const { boot, msgwait } = design.layout.times;
  // A node that cannot use its shared disks boots, but never starts its daemon.
  const bootMsMax = around(boot)[1] + msgwait + MARGIN_MS;
  if ([...booting.values()].some((since) => world.now() - since < bootMsMax)) return true;
  if ([...operations.values()].some(({ size }) => size > 0)) return true;
  return world.hosts.some((host) => {
    if (host.daemon === undefined || host.isFrozen()) return false;
    if (host.daemon.node.controller.resume.wait !== undefined) return true;
    const { fences } = readNodeMachine(host.daemon.node);
    return fences.some(({ state, target }) => state === 'pending' && !unfenceable.has(target));
  });
}
