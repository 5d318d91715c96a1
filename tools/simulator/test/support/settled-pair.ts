/** A settled pair, and the means to show its checkers a state that the daemons would not reach. */
import { nodeName } from '@holdfast/base';
import type { ControllerState } from '@holdfast/controller';
import type { Daemon, World } from '@holdfast/world';
import { simulate } from '#src/run/simulate.js';
import type { Scenario } from '#src/scenario/scenario.js';
import { SMALL_SCENARIO } from './small-scenario.js';

export const [haone, hatwo] = [nodeName('haone'), nodeName('hatwo')];
export const SETTLED_MS = 50_000;

/** `db` is promoted on haone, and `web` runs on top of it. */
export const SCENARIO: Scenario = {
  ...SMALL_SCENARIO,
  lengthMs: 60_000,
  steps: [],
  cluster: {
    ...SMALL_SCENARIO.cluster,
    resources: [
      { id: 'db', kind: 'promotable', monitorS: 20, prefers: 'haone' },
      {
        id: 'web',
        kind: 'service',
        monitorS: 20,
        after: 'db',
        isColocated: true,
        prefers: 'haone',
      },
    ],
  },
};

export function machineOf(world: World, node: typeof haone): Daemon['node'] {
  const machine = world.host(node).daemon?.node;
  if (machine === undefined) throw new Error(`the daemon of ${node} is not running`);
  return machine;
}

/** Shows the checkers a changed copy of haone's state, followed by the true state. */
export function showState(world: World, change: (controller: ControllerState) => object): void {
  const machine = machineOf(world, haone);
  const controller = { ...machine.controller, ...change(machine.controller) };
  world.emit('stepped', {
    node: haone,
    machine: Object.create(machine, { controller: { value: controller } }) as typeof machine,
  });
  world.emit('stepped', { node: haone, machine });
}

export function checkerAfter(
  scenario: Scenario,
  cause: (world: World) => void,
): string | undefined {
  return simulate(scenario, (world) => {
    world.queue.at(SETTLED_MS, () => {
      cause(world);
    });
  }).violation?.checker;
}
