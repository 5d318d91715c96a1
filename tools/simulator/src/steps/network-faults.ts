/** Faults of the network, the wiring, the fence devices and the arbitrator. */
import type { Prng } from '@holdfast/base';
import {
  ARBITRATOR,
  between,
  DEVICE_BEHAVIORS,
  type DeviceBehaviorName,
  drawFrom,
  GOOD_PATH,
  type HeuristicsResult,
  pick,
} from '@holdfast/world';
import { arbitratorTimeoutMs } from '../cluster/corosync-conf.ts';
import { type ClusterDesign, hasArbitrator, nodeNames } from '../scenario/scenario.ts';
import {
  AFTER_LOSS,
  IN_AGREEMENT,
  IN_OPERATION,
  drawDuration,
  type Drawing,
  drawLongDuration,
  type StepKinds,
} from './step-kind.ts';

export const hasDevices = ({ fencing }: ClusterDesign): boolean =>
  fencing !== 'watchdog' && fencing !== 'sbd';

/** Divides the nodes into at most `count` groups at random. */
function drawGroups(
  random: Prng,
  cluster: ClusterDesign,
  count: number,
): readonly (readonly string[])[] {
  const groups = Array.from({ length: count }, (): string[] => []);
  for (const name of nodeNames(cluster)) pick(random, groups).push(name);
  return groups.filter((group) => group.length > 0);
}

function drawSplit(drawing: Drawing): readonly (readonly string[])[] {
  const groups = drawGroups(drawing.random, drawing.cluster, 2);
  return groups.length === 2 ? groups : drawSplit(drawing);
}

function drawController({ random, wiring }: Drawing): string {
  return pick(random, wiring.plugs).controller;
}

export const NETWORK_FAULTS: StepKinds = {
  split: {
    weight: 16,
    causes: AFTER_LOSS,
    draw: (drawing) => ({ groups: drawSplit(drawing), ...drawDuration(drawing) }),
    apply: ({ world, step: { groups = [], forMs } }) => {
      world.log(
        'network',
        `splits into ${groups.map((group) => group.join(' ')).join(' | ')} for ${forMs ?? 0} ms`,
      );
      world.network.partition(groups, forMs);
    },
  },
  /** Cuts one node off from the others. Unlike a split, this can be aimed at the node that is acting. */
  isolate: {
    threatens: [...IN_AGREEMENT, 'flush', 'stop'],
    weight: 10,
    causes: AFTER_LOSS,
    draw: drawDuration,
    apply: ({ world, cluster, host, step }) => {
      host.log(`is cut off from the other nodes for ${step.forMs ?? 0} ms`);
      world.network.partition(
        [[host.name], nodeNames(cluster).filter((name) => name !== host.name)],
        step.forMs,
      );
    },
  },
  /** The node reaches neither the other nodes nor the arbitrator, as if its network adapter had failed. */
  disconnect: {
    weight: 8,
    suits: hasArbitrator,
    causes: AFTER_LOSS,
    draw: drawLongDuration,
    apply: ({ world, cluster, host, step }) => {
      host.log(`is cut off from the other nodes and the arbitrator for ${step.forMs ?? 0} ms`);
      const others = nodeNames(cluster).filter((name) => name !== host.name);
      world.network.partition([[host.name], others], step.forMs);
      world.network.cut(host.name, ARBITRATOR, step.forMs);
    },
  },
  /** Replaces all cuts between nodes, so that a series of these steps is a series of memberships. */
  memberships: {
    threatens: [...IN_AGREEMENT, ...IN_OPERATION],
    weight: 16,
    causes: AFTER_LOSS,
    draw: ({ random, cluster }) => ({
      groups: drawGroups(random, cluster, pick(random, [1, 2, 2, 2, 3])),
    }),
    apply: ({ world, cluster, step: { groups = [] } }) => {
      world.log('network', `now connects ${groups.map((group) => group.join(' ')).join(' | ')}`);
      world.network.reconnect(nodeNames(cluster));
      world.network.partition(groups);
    },
  },
  'cut-one-way': {
    weight: 6,
    causes: AFTER_LOSS,
    draw: drawDuration,
    apply: ({ world, host, peer, step }) => {
      if (host === peer) return;
      world.log(
        'network',
        `drops all traffic from ${host.name} to ${peer.name} for ${step.forMs ?? 0} ms`,
      );
      world.network.cut(host.name, peer.name, step.forMs);
    },
  },
  /** The value is the loss in thousandths. The delay and the number of duplicates grow with it. */
  degrade: {
    weight: 6,
    draw: (drawing) => ({
      value: String(between(drawing.random, 10, 300)),
      ...drawLongDuration(drawing),
    }),
    apply: ({ world, host, step, afterward }) => {
      const loss = Number(step.value);
      const quality = {
        lossPerMille: loss,
        duplicatePerMille: loss >> 2,
        delayMsMin: 1 + (loss >> 5),
        delayMsMax: 10 + (loss >> 2),
      };
      const peers = world.hosts.filter((each) => each !== host);
      world.log(
        'network',
        `loses ${loss}/1000 packets from ${host.name}, and delays the others by up to ${quality.delayMsMax} ms`,
      );
      for (const { name } of peers) world.network.setQuality(host.name, name, quality);
      afterward(() => {
        for (const { name } of peers) world.network.setQuality(host.name, name, GOOD_PATH);
      });
    },
  },
  'fail-element': {
    weight: 6,
    causes: AFTER_LOSS,
    draw: (drawing) => {
      const { random, wiring } = drawing;
      const elements = wiring.elements.filter(({ kind }) => kind !== 'node');
      const chosen = pick(random, [...new Set(elements.map(({ kind }) => kind))]);
      return {
        target: pick(
          random,
          elements.filter(({ kind }) => kind === chosen),
        ).name,
        ...drawDuration(drawing),
      };
    },
    apply: ({ world, step: { target = '' }, afterward }) => {
      if (world.hardware.wiring.elements.some(({ name }) => name === target))
        world.hardware.fail(target);
      afterward(() => {
        world.hardware.repair(target);
      });
    },
  },
  /** Without a target, the fault affects all devices. */
  device: {
    weight: 10,
    suits: hasDevices,
    draw: (drawing) => ({
      ...(drawing.random.chance(2, 3) && { target: drawController(drawing) }),
      value: pick(drawing.random, [
        'slow',
        'slow',
        'silent',
        'unreliable',
        'lying',
        'lying',
        'broken',
        'failing',
      ]),
      forMs: drawFrom(drawing.random, [5000, 30_000], [30_000, 120_000]),
    }),
    apply: ({ world, step: { target, value }, afterward }) => {
      const names =
        target === undefined
          ? world.hardware.wiring.plugs.map(({ controller }) => controller)
          : [target];
      world.log('world', `${target ?? 'every fence device'} is now ${value ?? ''}`);
      for (const name of names) world.devices.setBehavior(name, value as DeviceBehaviorName);
      afterward(() => {
        for (const name of names) world.devices.setBehavior(name, 'good');
      });
    },
  },
  /** Makes a device slower, but no slower than the design allows. */
  'device-speed': {
    weight: 2,
    suits: hasDevices,
    draw: (drawing) => ({
      target: drawController(drawing),
      value: String(between(drawing.random, 20, drawing.cluster.slowestDeviceMs)),
    }),
    apply: ({ world, step: { target = '', value } }) => {
      world.log('world', `${target} now needs up to ${value ?? ''} ms`);
      world.devices.setBehavior(target, {
        ...DEVICE_BEHAVIORS.good,
        workMs: [Number(value) >> 1, Number(value)],
      });
    },
  },
  'cut-from-devices': {
    weight: 5,
    suits: hasDevices,
    draw: drawLongDuration,
    apply: ({ world, host, step }) => {
      host.log(`cannot reach the fence devices for ${step.forMs ?? 0} ms`);
      for (const { controller } of world.hardware.wiring.plugs)
        world.network.cut(host.name, controller, step.forMs);
    },
  },
  'cut-from-arbitrator': {
    weight: 12,
    suits: hasArbitrator,
    causes: AFTER_LOSS,
    draw: drawDuration,
    apply: ({ world, host, step }) => {
      host.log(`cannot reach the arbitrator for ${step.forMs ?? 0} ms`);
      world.network.cut(host.name, ARBITRATOR, step.forMs);
    },
  },
  /** With a value, the step's node cannot reach the new process for that many milliseconds. */
  'restart-arbitrator': {
    weight: 12,
    isBrief: true,
    suits: hasArbitrator,
    draw: ({ random, cluster }) => ({
      forMs: drawFrom(random, [10, 500], [500, arbitratorTimeoutMs(cluster) - 500], [3000, 30_000]),
      ...(random.chance(1, 2) && { value: String(between(random, 500, 20_000)) }),
    }),
    apply: ({ world, host, step, afterward }) => {
      if (step.value !== undefined)
        world.network.cut(host.name, ARBITRATOR, (step.forMs ?? 0) + Number(step.value));
      world.arbitrator?.crash();
      afterward(() => world.arbitrator?.start());
    },
  },
  /** With a duration, only the arbitrator notices the reset until that time has passed. */
  'reset-arbitrator-connection': {
    weight: 8,
    draw: (drawing) => (drawing.random.chance(1, 3) ? {} : drawDuration(drawing)),
    suits: hasArbitrator,
    apply: ({ world, host, step }) => {
      host.log('the connection to the arbitrator is reset');
      if (step.forMs !== undefined) world.network.cut(ARBITRATOR, host.name, step.forMs);
      world.arbitrator?.resetConnections(host.name);
    },
  },
  heuristics: {
    weight: 10,
    suits: ({ heuristics }) => heuristics !== undefined,
    draw: (drawing) => ({
      value: pick(drawing.random, ['slow', 'fail', 'hang']),
      ...drawLongDuration(drawing),
    }),
    apply: ({ world, host, step, afterward }) => {
      host.log(`the result of the heuristics is ${step.value ?? ''} for ${step.forMs ?? 0} ms`);
      world.arbitrator?.heuristics.set(host.name, step.value as HeuristicsResult);
      afterward(() => world.arbitrator?.heuristics.delete(host.name));
    },
  },
};
