/** Faults of the network on which the nodes watch their client links. */
import { between, drawFrom, type PortFault } from '@holdfast/world';
import type { ClusterDesign } from '../scenario/scenario.ts';
import { AFTER_MOVE, type StepKind, type StepKinds } from './step-kind.ts';

const CLIENT_FAULT = {
  weight: 8,
  suits: ({ clientLinks }: ClusterDesign): boolean => clientLinks !== undefined,
  causes: AFTER_MOVE,
  draw: ({ random }) => ({
    forMs: drawFrom(random, [50, 1500], [1500, 14_000], [14_000, 40_000], [40_000, 60_000]),
  }),
} satisfies Partial<StepKind>;

function portFault(kind: PortFault): StepKind {
  return {
    ...CLIENT_FAULT,
    apply: ({ world, host, step: { forMs = 0 } }) => {
      world.clientNetwork.add(host.name, kind, forMs);
    },
  };
}

/** Defines a fault of all ports. It lasts `value` milliseconds longer on the step's node. */
function sharedFault(kind: PortFault): StepKind {
  return {
    ...CLIENT_FAULT,
    draw: (drawing) => ({
      ...CLIENT_FAULT.draw(drawing),
      value: String(drawFrom(drawing.random, [0, 0], [0, 3000], [8000, 15_000])),
    }),
    apply: ({ world, host, step: { forMs = 0, value = '0' } }) => {
      for (const each of world.hosts)
        world.clientNetwork.add(each.name, kind, forMs + (each === host ? Number(value) : 0));
    },
  };
}

export const CLIENT_FAULTS: StepKinds = {
  'client-unplug': portFault('no-carrier'),
  'client-lose-address': portFault('no-address'),
  'client-wrong-vlan': {
    ...portFault('wrong-vlan'),
    weight: 24,
    // The gateway decides only after about 15 s.
    draw: ({ random }) => ({
      forMs: drawFrom(random, [1500, 14_000], [14_000, 30_000], [25_000, 45_000]),
    }),
  },
  'client-no-queries': { ...portFault('no-queries'), weight: 2 },
  'client-dhcp-down': sharedFault('no-address'),
  'client-switch-off': sharedFault('no-carrier'),
  'client-switch-blocks': sharedFault('blocked'),
  'client-isolate-ports': sharedFault('isolated'),
  'client-gateway-down': sharedFault('no-gateway'),
  /** The carrier is lost `value` times, for the first half of equal periods. */
  'client-flap': {
    ...CLIENT_FAULT,
    draw: ({ random }) => ({
      forMs: between(random, 1000, 40_000),
      value: String(between(random, 2, 4)),
    }),
    apply: ({ world, host, step: { forMs = 0, value = '1' } }) => {
      const periodMs = Math.floor(forMs / Number(value));
      for (let count = 0; count < Number(value); count += 1)
        world.queue.after(count * periodMs, () => {
          world.clientNetwork.add(host.name, 'no-carrier', periodMs >> 1);
        });
    },
  },
};
