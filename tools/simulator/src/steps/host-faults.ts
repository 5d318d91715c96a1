/** Faults of nodes, their disks and their resource agents. */
import { between, drawFrom, pick } from '@holdfast/world';
import { primitivesOf, type ResourceDesign } from '../scenario/scenario.ts';
import {
  type Action,
  AFTER_LOSS,
  AFTER_MOVE,
  IN_AGREEMENT,
  IN_OPERATION,
  IN_WRITE,
  drawDuration,
  drawLongDuration,
  drawPrimitive,
  type StepKind,
  type StepKinds,
} from './step-kind.ts';

const TASKS: Readonly<Partial<Record<ResourceDesign['kind'], readonly string[]>>> = {
  promotable: ['promote', 'demote'],
  volume: ['promote', 'demote', 'notify'],
  postgres: ['promote', 'demote', 'notify'],
  migratable: ['migrate_to', 'migrate_from'],
};

/** Starts the daemon once the step has ended, as a service manager or an operator would. */
export function startDaemonAfterward({ host, afterward }: Action): void {
  afterward(() => {
    host.startDaemon();
  });
}

function agentFault(effect: 'fails' | 'hangs'): StepKind {
  return {
    weight: 6,
    causes: [...AFTER_MOVE, 'fence'],
    draw: ({ random, cluster }) => {
      const resource = pick(random, cluster.resources);
      const tasks = ['start', 'stop', 'stop', 'monitor', ...(TASKS[resource.kind] ?? [])];
      return { target: pick(random, primitivesOf(resource)), value: pick(random, tasks) };
    },
    apply: ({ world, step: { target, value = 'monitor' } }) => {
      world.log('world', `the next ${value} of ${target ?? 'any resource'} ${effect}`);
      world.agentFaults.add({ task: value, effect, resource: target });
    },
  };
}

const CRASH_DAEMON: StepKind = {
  threatens: IN_OPERATION,
  weight: 10,
  causes: AFTER_LOSS,
  draw: ({ random }) => ({ forMs: drawFrom(random, [10, 100], [10, 900], [900, 20_000]) }),
  apply: (action) => {
    action.host.crashDaemon();
    startDaemonAfterward(action);
  },
};

export const HOST_FAULTS: StepKinds = {
  unplug: {
    threatens: [...IN_WRITE, ...IN_AGREEMENT],
    weight: 12,
    causes: AFTER_LOSS,
    draw: drawDuration,
    apply: ({ world, host, afterward }) => {
      world.hardware.fail(host.name);
      afterward(() => {
        world.hardware.repair(host.name);
      });
    },
  },
  /** All nodes lose power. One node gets it back early, and the others when the step ends. */
  blackout: {
    threatens: IN_WRITE,
    weight: 4,
    causes: ['boot', 'view-agreed', 'flush', 'start'],
    draw: drawDuration,
    apply: ({ world, host, afterward }) => {
      for (const { name } of world.hosts) world.hardware.fail(name);
      world.hardware.repair(host.name);
      afterward(() => {
        for (const { name } of world.hosts) world.hardware.repair(name);
      });
    },
  },
  /** The running nodes lose power, and the others get it back. The latter then start without the newest data. */
  'swap-power': {
    weight: 2,
    causes: ['boot', 'view-agreed', 'flush', 'start'],
    draw: drawLongDuration,
    apply: ({ world, afterward }) => {
      const running = world.hosts.filter(({ daemon }) => daemon !== undefined);
      for (const host of world.hosts.filter((each) => !running.includes(each))) {
        world.hardware.repair(host.name);
        host.startDaemon();
      }
      for (const { name } of running) world.hardware.fail(name);
      afterward(() => {
        for (const { name } of running) world.hardware.repair(name);
      });
    },
  },
  panic: {
    weight: 8,
    causes: AFTER_LOSS,
    apply: ({ host }) => {
      host.log('panics');
      host.reset();
    },
  },
  'crash-daemon': CRASH_DAEMON,
  /** The daemon crashes, and its service manager restarts it at once. */
  'restart-daemon': {
    ...CRASH_DAEMON,
    weight: 4,
    isBrief: true,
    draw: ({ random }) => ({ forMs: between(random, 10, 300) }),
  },
  freeze: {
    threatens: [...IN_AGREEMENT, 'start'],
    weight: 12,
    causes: AFTER_LOSS,
    draw: drawDuration,
    apply: ({ host, step }) => {
      host.freeze(step.forMs ?? 0);
    },
  },
  stall: {
    weight: 4,
    draw: drawDuration,
    apply: ({ host, step }) => {
      host.stall(step.forMs ?? 0);
    },
  },
  'disk-full': {
    weight: 4,
    draw: drawLongDuration,
    apply: ({ host, afterward }) => {
      host.log('the disk is full');
      host.disk.isFull = true;
      afterward(() => {
        host.disk.heal();
      });
    },
  },
  'disk-read-only': {
    weight: 3,
    draw: drawLongDuration,
    apply: ({ host, afterward }) => {
      host.log('the disk is read-only');
      host.disk.isReadOnly = true;
      afterward(() => {
        host.disk.heal();
      });
    },
  },
  'disk-slow': {
    weight: 4,
    draw: (drawing) => ({
      ...drawLongDuration(drawing),
      value: String(between(drawing.random, 100, 2500)),
    }),
    apply: ({ host, step, afterward }) => {
      host.log(`a write to the disk takes up to ${step.value ?? ''} ms`);
      host.disk.writeMsMax = Number(step.value);
      afterward(() => {
        host.disk.heal();
      });
    },
  },
  'disk-hangs': {
    weight: 4,
    threatens: [...IN_WRITE, 'view-change'],
    draw: drawLongDuration,
    apply: ({ world, host, step: { forMs = 0 } }) => {
      host.log(`the disk hangs for ${forMs} ms`);
      host.disk.hangsUntil = Math.max(host.disk.hangsUntil, world.now() + forMs);
    },
  },
  'crash-service': {
    weight: 6,
    causes: AFTER_MOVE,
    draw: drawPrimitive,
    apply: ({ world, host, step: { target = '' } }) => {
      // A volume is part of the kernel, and has no process that could crash.
      if (world.agentModels.has(target)) return;
      [host, ...world.hosts]
        .find(({ services }) => services.running().includes(target))
        ?.services.crash(target);
    },
  },
  'agent-fails': agentFault('fails'),
  'agent-hangs': agentFault('hangs'),
};
