/** Connects the power monitor to the rest of the node: what it needs to know, and what the fencer learns from it. */
import { type Instant, note } from '@holdfast/base';
import {
  type ControllerEffect,
  detectionMs,
  isNodeProvenDown,
  pendingFences,
} from '@holdfast/controller';
import { fenceDevicesInUse, type FencerEffect, type FencerInput } from '@holdfast/fencer';
import type { FenceOrder } from '@holdfast/fencing';
import {
  adviseFencing,
  hasNeighborEvidence,
  neighborNotes,
  yieldToPeerMs,
  powerEvidence,
  type PowerMonitorInput,
} from '@holdfast/power-monitor';
import type { NodeMachine } from './state.ts';
import { lateYieldMs, yieldAdvice } from './yielding.ts';

export function powerMembersOf(
  { config, controller }: NodeMachine,
  { members }: ControllerEffect & { kind: 'agreed' },
): PowerMonitorInput {
  return {
    kind: 'members',
    detectMs: detectionMs(controller),
    members: members.flatMap(({ id, incarnation, bootId }) => {
      const name = config.names.get(id);
      return name === undefined ? [] : [{ id, name, incarnation, bootId }];
    }),
  };
}

/** Returns what a result of the fencer shows about the devices that it used. */
export function powerInputsFor(effect: FencerEffect): readonly PowerMonitorInput[] {
  if (effect.kind === 'drilled' && effect.isGood)
    return [{ kind: 'logged-in', devices: [effect.device] }];
  if (effect.kind !== 'fenced') return [];
  const { target, devices, drillOffAt: offAt } = effect;
  const drills =
    offAt === undefined ? [] : [{ kind: 'drill-confirmed', target, devices, offAt } as const];
  return [{ kind: 'logged-in', devices }, ...drills];
}

/** Returns the news for the power monitor: fencing in progress, and lost nodes that are now known to be down. */
export function powerMonitorUpdates(state: NodeMachine): readonly PowerMonitorInput[] {
  const { power, fencer, controller } = state;
  if (power.watched.length === 0) return [];
  const inputs: PowerMonitorInput[] = [];
  for (const { name, isMember, incarnation } of power.peers.values())
    if (!isMember && isNodeProvenDown(controller.replica, name))
      inputs.push({ kind: 'down', target: name, drilled: drilledDevices(state, incarnation) });
  const devices = fenceDevicesInUse(fencer);
  const targets = pendingFences(controller.replica).map(({ target }) => target);
  if (devices.join() !== power.busyDevices.join() || targets.join() !== power.fenceTargets.join())
    inputs.push({ kind: 'fencing', devices, targets });
  return inputs;
}

/** Returns the devices with which a drill has ended this run of a daemon. */
function drilledDevices({ controller }: NodeMachine, incarnation: string): readonly string[] {
  return controller.replica.fences
    .filter(
      ({ life, state, device }) => life === incarnation && state === 'done' && device !== null,
    )
    .flatMap(({ devices }) => devices);
}

/** Returns what this node adds to a fencing request, and the messages that explain it. */
export function fencingAdvice(
  state: NodeMachine,
  order: FenceOrder,
  now: Instant,
): ReturnType<typeof adviseFencing> & Pick<FenceOrder, 'yieldMs' | 'leastYieldMs'> {
  const { power } = state;
  const { target } = order;
  const advice = adviseFencing(power, target, now);
  const { leastYieldMs, notes } = yieldAdvice(state, order, now);
  const dueMs = Math.max(leastYieldMs, yieldToPeerMs(power, target, now));
  const lateMs = lateYieldMs(state, order);
  const text = `${power.self} was frozen or could not reach its fence devices, and ${target} may be about to fence it, so it waits ${lateMs} ms longer`;
  const lateNotes = lateMs > dueMs ? [note('notice', 'fence-delay', text, { node: target })] : [];
  return {
    ...advice,
    notes: [...advice.notes, ...neighborNotes(power, target), ...notes, ...lateNotes],
    leastYieldMs,
    yieldMs: Math.max(dueMs, lateMs),
  };
}

/** Returns the inputs that change the fencer's delays. */
export function delayUpdates(state: NodeMachine, now: Instant): readonly FencerInput[] {
  const { fencer, power } = state;
  return [...fencer.jobs.values()].flatMap(({ phase, target, yieldMs, order }): FencerInput[] => {
    if (phase.kind !== 'delaying') return [];
    if (powerEvidence(power, target, now) !== undefined) return [{ kind: 'power-lost', target }];
    if (power.peers.get(target)?.isMember !== false) return [];
    if (yieldMs === 0 && hasNeighborEvidence(power, target, now))
      return [{ kind: 'neighbor-lost', target }];
    const offAt = phase.silent.size === 0 ? Math.max(now, phase.until) : now + phase.waitMs;
    const dueMs = Math.max(
      order.leastYieldMs ?? 0,
      yieldToPeerMs(power, target, offAt),
      lateYieldMs(state, order),
    );
    return dueMs === yieldMs ? [] : [{ kind: 'yield', target, yieldMs: dueMs }];
  });
}
