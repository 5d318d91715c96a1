/** Faults of a whole site and of its power wiring. */
import { between, DEVICE_BEHAVIORS, pick, type World } from '@holdfast/world';
import type { Step } from '../scenario/scenario.ts';
import {
  AFTER_LOSS,
  drawDuration,
  type Drawing,
  drawLongDuration,
  drawPrimitive,
  type StepKind,
  type StepKinds,
} from './step-kind.ts';

/** The check of the explanations does not understand these faults. */
function siteFault(draw: NonNullable<StepKind['draw']>, apply: StepKind['apply']): StepKind {
  return {
    weight: 3,
    suits: ({ isExplained }) => isExplained !== true,
    causes: AFTER_LOSS,
    draw,
    apply,
  };
}

/** No repair undoes such a fault, so only the last episode of a run without an operator has one. */
function permanentFault(apply: StepKind['apply']): StepKind {
  return { weight: 1, suits: ({ isUnattended }) => isUnattended === true, apply };
}

function drawWithLag(drawing: Drawing): Partial<Step> {
  return { ...drawDuration(drawing), value: String(between(drawing.random, 0, 2500)) };
}

function drawRelayTime({ random, cluster }: Drawing): Partial<Step> {
  return { value: String(between(random, 0, cluster.slowestDeviceMs - 100)) };
}

function drawBrokenService(drawing: Drawing): Partial<Step> {
  const value = pick(drawing.random, ['start', 'monitor']);
  return { ...drawPrimitive(drawing), ...drawLongDuration(drawing), value };
}

function controllersOf({ hardware }: World): readonly string[] {
  return [...new Set(hardware.wiring.plugs.map(({ controller }) => controller))];
}

export function setRelayTime(world: World, relayMs: number): void {
  world.log('world', `the relays need ${relayMs} ms`);
  const behavior = {
    ...DEVICE_BEHAVIORS.good,
    workMs: [10, 100],
    relayMs,
  } as const;
  for (const name of controllersOf(world)) world.devices.setBehavior(name, behavior);
}

export const SITE_FAULTS: StepKinds = {
  /** One switch carries the ring and the devices. The port of the step's node returns `value` milliseconds late. */
  'switch-reboot': siteFault(drawWithLag, ({ world, host, step: { forMs = 0, value = '0' } }) => {
    const names = [...world.hosts.map(({ name }) => name), ...controllersOf(world)];
    world.log(
      'network',
      `the switch reboots for ${forMs} ms, and the port of ${host.name} needs ${value} ms more`,
    );
    world.network.partition(
      names.map((name) => [name]),
      forMs,
    );
    world.network.partition(
      [[host.name], names.filter((name) => name !== host.name)],
      forMs + Number(value),
    );
  }),
  /** The step's node loses power first. The other nodes and the devices follow `value` milliseconds later. */
  'site-power-loss': siteFault(drawWithLag, ({ world, host, step: { forMs = 0, value = '0' } }) => {
    const { hardware, queue } = world;
    const feeds = hardware.wiring.elements.filter(({ kind }) => kind === 'feed');
    hardware.fail(host.name);
    queue.after(Math.min(Number(value), forMs), () => {
      for (const { name } of feeds) hardware.fail(name);
    });
    // The feeds can fail after the final repair, so the step always undoes itself.
    queue.after(forMs, () => {
      for (const { name } of [host, ...feeds]) hardware.repair(name);
    });
  }),
  /** The devices boot, and are unreachable until the step ends. Their outlets keep their states. */
  'boot-devices': siteFault(drawDuration, ({ world, step: { forMs = 0 } }) => {
    world.log('world', `the fence devices need ${forMs} ms to boot`);
    for (const name of controllersOf(world)) world.devices.restart(name, forMs, 0);
  }),
  /** The devices respond promptly, but switch only after `value` milliseconds. */
  'slow-relays': siteFault(drawRelayTime, ({ world, step: { value = '0' } }) => {
    setRelayTime(world, Number(value));
  }),
  /** The node's cords are moved to a wall socket. With `off`, its old outlets are switched off; `one` moves one cord. */
  'move-cords': permanentFault(({ world: { hardware }, host, step }) => {
    const outlets = hardware.suppliesOf(host.name).filter((name) => name !== 'feed-0');
    hardware.rewire(outlets.slice(step.value === 'one' ? -1 : 0), 'feed-0');
    for (const name of step.value === 'off' ? outlets : []) hardware.switch(name, false);
  }),
  /** The node draws too little for the meters of its outlets until the step ends, or forever. */
  idle: siteFault(drawLongDuration, ({ world, host, step, afterward }) => {
    host.log('idles below the range of its meters');
    world.devices.idleNodes.add(host.name);
    if (step.forMs !== undefined) afterward(() => world.devices.idleNodes.delete(host.name));
  }),
  /** The operation `value` of the resource fails on the step's node until the step ends, or forever. */
  'break-service': siteFault(
    drawBrokenService,
    ({ world, host, step: { target, value = 'start', forMs }, afterward }) => {
      world.log('world', `every ${value} of ${target ?? 'any resource'} fails on ${host.name}`);
      const fault = {
        task: value,
        effect: 'fails',
        node: host.name,
        resource: target,
        times: Infinity,
        sparesProbes: true,
        isPermanent: forMs === undefined,
      } as const;
      world.agentFaults.add(fault);
      if (forMs === undefined) return;
      afterward(() => {
        world.agentFaults.remove(fault);
      });
    },
  ),
  /** The node's hardware fails, and is not repaired. */
  destroy: permanentFault(({ world, host }) => {
    world.hardware.destroy(host.name);
  }),
};
