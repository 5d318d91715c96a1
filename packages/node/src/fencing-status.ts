/**
 * Reads the cluster's fencing readiness for status output: devices, successful checks and failures. Has no side
 * effects.
 */
import { milliseconds, type NodeName } from '@holdfast/base';
import {
  type ReplicatedFenceFailures,
  fenceDevicesFor,
  type ReplicatedFenceProof,
  membersBeingFenced,
  type HostStopReading,
  readHostStop,
  promisedResetMs,
  raceDelaysAgainst,
} from '@holdfast/controller';
import { yieldToPeerMs } from '@holdfast/power-monitor';
import { impliedDelayTexts, impliedLevelTexts } from './implied-fencing.ts';
import type { NodeMachine } from './state.ts';
import { lastWatchdogDrill, watchdogDeviceOf } from './watchdog-drills.ts';
import {
  fenceBudgetMs,
  fencePlanFor,
  isManualFenceDevice,
  readFencingConfig,
} from '@holdfast/fencing';

/** A fencing path: a device, the node that uses it, and the target. `proof` is undefined if the path is untested. */
export type FencePathReading = {
  readonly target: NodeName;
  readonly device: string;
  readonly executor: NodeName;
  readonly proof: ReplicatedFenceProof | undefined;
  /** A manual device waits for a person, so no query can test it. */
  readonly isManual: boolean;
  readonly isWatchdog: boolean;
};

type FenceTargetReading = HostStopReading & {
  readonly node: NodeName;
  /** The devices of each fencing level. All devices of a level must succeed. */
  readonly levels: readonly (readonly string[])[];
  readonly attempts: ReplicatedFenceFailures | undefined;
  /** True if the node has rejoined but a fencing operation in progress may still power it off. */
  readonly isHeld: boolean;
  readonly budgetMs: number;
  readonly additions: readonly string[];
};

export type FencingReading = {
  readonly targets: readonly FenceTargetReading[];
  readonly paths: readonly FencePathReading[];
};

export function readNodeFencing(state: NodeMachine): FencingReading {
  const { controller, fenceAgentKinds, power } = state;
  const config = readFencingConfig(controller.store.configuration);
  const names = [...controller.config.names.values()];
  const { replica } = controller;
  const held = membersBeingFenced(controller);
  const targets = names.map((node): FenceTargetReading => {
    const order = {
      target: node,
      action: 'off',
      watchdogMs: promisedResetMs(controller, node),
    } as const;
    const { addedMs } = raceDelaysAgainst(controller, node);
    return {
      node,
      levels: fencePlanFor(config, order).map((level) => level.map(({ id }) => id)),
      attempts: replica.attempts.get(node),
      isHeld: held.includes(node),
      ...readHostStop(controller, node, fenceAgentKinds),
      budgetMs: fenceBudgetMs(config, {
        ...order,
        delayMs: milliseconds(addedMs + yieldToPeerMs(power, node, Infinity)),
      }),
      additions: [...impliedLevelTexts(config, node), ...impliedDelayTexts(controller, node)],
    };
  });
  return { targets, paths: names.flatMap((target) => pathsTo(state, target)) };
}

function pathsTo(state: NodeMachine, target: NodeName): readonly FencePathReading[] {
  const { controller } = state;
  const watchdog = watchdogDeviceOf(state, target)?.id;
  const executors = [...controller.config.names.values()].filter((name) => name !== target);
  return [...new Set(fenceDevicesFor(controller, target).concat(watchdog ?? []))].flatMap(
    (device) =>
      executors.map((executor) => ({
        target,
        device,
        executor,
        isManual: state.fencer.config.devices.some(
          (each) => each.id === device && isManualFenceDevice(each),
        ),
        isWatchdog: device === watchdog,
        proof:
          device === watchdog
            ? lastWatchdogDrill(state, target)
            : controller.replica.proofs.find(
                (each) =>
                  each.target === target && each.device === device && each.executor === executor,
              ),
      })),
  );
}

export type UntestedFencePath = Pick<FencePathReading, 'target' | 'device' | 'isWatchdog'>;

/** Returns one entry for each target and device with a path that has never passed a test. */
export function untestedFencePaths(state: NodeMachine): readonly UntestedFencePath[] {
  return [...state.controller.config.names.values()].flatMap((target) => {
    const untested = pathsTo(state, target).filter(
      ({ proof, isManual }) => !isManual && (proof?.goodAtMs ?? null) === null,
    );
    return [...new Set(untested.map(({ device }) => device))].map((device) => ({
      target,
      device,
      isWatchdog: device === watchdogDeviceOf(state, target)?.id,
    }));
  });
}
