/** Pairs the commands that a daemon sends to the PDUs and BMCs with their results. */
import { type Instant, instant, type NodeName } from '@holdfast/base';
import type { FenceAgentRun } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import type { World } from '@holdfast/world';

export type FenceJob = NonNullable<ReturnType<NodeMachine['fencer']['jobs']['get']>>;

/** The times of a run are on the clock of its node. */
export type DeviceRun = FenceAgentRun & {
  readonly node: string;
  readonly machine: NodeMachine;
  /** The job of which the run is a step. Probes, drills, power queries and a pending "on" have none. */
  readonly job: FenceJob | undefined;
  /** The incarnation of the target that the power monitor knew when the run began. */
  readonly incarnation: string | undefined;
  readonly sentAt: number;
};

/** `code` is undefined if the daemon has killed the agent. */
export type EndedRun = DeviceRun & {
  readonly endedAt: number;
  readonly code: number | undefined;
  readonly output: string;
};

type Listeners = {
  readonly onStart?: (run: DeviceRun) => void;
  readonly onEnd?: (run: EndedRun) => void;
};

export function isWired({ hardware }: World, id: string): boolean {
  return hardware.wiring.plugs.some(({ device }) => device === id);
}

/** Returns the time on the node's own monotonic clock. */
export function clockOf(world: World, node: string): Instant {
  return world.host(node).daemon?.machine.now() ?? instant(0);
}

function jobOf({ fencer }: NodeMachine, target: NodeName, call: number): FenceJob | undefined {
  const job = fencer.jobs.get(target);
  return job?.phase.kind === 'running' && job.phase.call === call ? job : undefined;
}

/** `onEnd` sees a result before any listener of `stepped` that is added later. */
export function watchDeviceRuns(world: World, { onStart, onEnd }: Listeners): void {
  const open = new WeakMap<NodeMachine, Map<number, DeviceRun>>();
  const end = (machine: NodeMachine, call: number, code?: number, output = ''): void => {
    const run = open.get(machine)?.get(call);
    open.get(machine)?.delete(call);
    if (run !== undefined) onEnd?.({ ...run, endedAt: clockOf(world, run.node), code, output });
  };
  world.on('effect', ({ node, effect }) => {
    if (effect.kind !== 'run-device' && effect.kind !== 'kill-device') return;
    const machine = world.host(node).daemon?.node;
    if (machine === undefined) return;
    if (effect.kind === 'kill-device') end(machine, effect.call);
    else if (isWired(world, effect.run.device)) {
      const run = {
        ...effect.run,
        node,
        machine,
        job: jobOf(machine, effect.run.target, effect.call),
        incarnation: machine.power.peers.get(effect.run.target)?.incarnation,
        sentAt: clockOf(world, node),
      };
      if (onEnd !== undefined)
        open.getOrInsertComputed(machine, () => new Map()).set(effect.call, run);
      onStart?.(run);
    }
  });
  if (onEnd === undefined) return;
  world.on('stepped', ({ machine, input }) => {
    if (input?.kind === 'device-result') end(machine, input.call, input.code, input.output);
  });
}
