/** The results of watchdog drills. They are stored like those of any other fencing path. */
import type { Milliseconds, NodeName } from '@holdfast/base';
import { promisedResetMs, type ReplicatedFenceProof } from '@holdfast/controller';
import {
  type FenceDevice,
  fencePlanFor,
  type FencerResult,
  isWatchdogFenceDevice,
} from '@holdfast/fencing';
import { pathKey } from '@holdfast/power-monitor';
import type { NodeMachine } from './state.ts';

export type WatchdogDrillResult = {
  readonly target: NodeName;
  readonly device: FenceDevice;
  readonly isGood: boolean;
  readonly words: string;
  readonly tookMs: Milliseconds;
  /** Identifies the target's watchdog and its timeout. */
  readonly settings: string;
};

/** Returns the device that represents the watchdog in the node's fencing levels, which may be an implied one. */
export function watchdogDeviceOf(state: NodeMachine, target: NodeName): FenceDevice | undefined {
  const watchdogMs = promisedResetMs(state.controller, target);
  return fencePlanFor(state.fencer.config, { target, action: 'off', watchdogMs })
    .flat()
    .find(isWatchdogFenceDevice);
}

/** A watchdog that has not fired is distrusted, because waiting for it would confirm a running node as off. */
export function watchdogDrillInput({
  device,
  settings,
  ...result
}: WatchdogDrillResult): FencerResult & { kind: 'drilled' } {
  const path = result.isGood
    ? { drilledPath: settings }
    : { wrongPath: pathKey(device, result.target) };
  return { kind: 'drilled', id: '', device: device.id, hasSwitched: true, ...result, ...path };
}

/** A watchdog works without an executor, so the drill of any member counts. */
export function lastWatchdogDrill(
  state: NodeMachine,
  target: NodeName,
): ReplicatedFenceProof | undefined {
  const id = watchdogDeviceOf(state, target)?.id;
  return state.controller.replica.proofs
    .filter((each) => each.target === target && each.device === id && each.kind === 'cycled')
    .sort((a, b) => (a.order ?? a.atMs) - (b.order ?? b.atMs))
    .at(-1);
}
