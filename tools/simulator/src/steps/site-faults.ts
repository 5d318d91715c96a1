/** Faults of a whole site and of its power wiring. They are drawn only for runs without an operator, and for `yielding`. */
import { DEVICE_BEHAVIORS, type World } from '@holdfast/world';
import type { ClusterDesign } from '../scenario/scenario.ts';
import type { StepKind, StepKinds } from './step-kind.ts';

function siteFault(apply: StepKind['apply']): StepKind {
  const suits = ({ isUnattended, isYieldingChecked }: ClusterDesign): boolean =>
    isUnattended === true || isYieldingChecked === true;
  return { weight: 1, suits, apply };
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
  'switch-reboot': siteFault(({ world, host, step: { forMs = 0, value = '0' } }) => {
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
  'site-power-loss': siteFault(({ world, host, step: { forMs = 0, value = '0' }, afterward }) => {
    const { hardware, queue } = world;
    const feeds = hardware.wiring.elements.filter(({ kind }) => kind === 'feed');
    hardware.fail(host.name);
    queue.after(Math.min(Number(value), forMs), () => {
      for (const { name } of feeds) hardware.fail(name);
    });
    afterward(() => {
      for (const { name } of [host, ...feeds]) hardware.repair(name);
    });
  }),
  /** The devices boot, and are unreachable until the step ends. Their outlets keep their states. */
  'boot-devices': siteFault(({ world, step: { forMs = 0 } }) => {
    world.log('world', `the fence devices need ${forMs} ms to boot`);
    for (const name of controllersOf(world)) world.devices.restart(name, forMs, 0);
  }),
  /** The devices respond promptly, but switch only after `value` milliseconds. */
  'slow-relays': siteFault(({ world, step: { value = '0' } }) => {
    setRelayTime(world, Number(value));
  }),
  /** The node's cords are moved to a wall socket. With `off`, its old outlets are switched off; `one` moves one cord. */
  'move-cords': siteFault(({ world: { hardware }, host, step }) => {
    const outlets = hardware.suppliesOf(host.name).filter((name) => name !== 'feed-0');
    hardware.rewire(outlets.slice(step.value === 'one' ? -1 : 0), 'feed-0');
    for (const name of step.value === 'off' ? outlets : []) hardware.switch(name, false);
  }),
  /** The node draws too little for the meters of its outlets until the step ends, or forever. */
  idle: siteFault(({ world, host, step, afterward }) => {
    host.log('idles below the range of its meters');
    world.devices.idleNodes.add(host.name);
    if (step.forMs !== undefined) afterward(() => world.devices.idleNodes.delete(host.name));
  }),
  /** The operation `value` of the resource fails on the step's node until the step ends, or forever. */
  'break-service': siteFault(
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
  destroy: siteFault(({ world, host }) => {
    world.hardware.destroy(host.name);
  }),
};
