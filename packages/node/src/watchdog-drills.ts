/**
 * The results of watchdog drills. They are stored like those of any other fencing path, but under a fixed ID, because
 * the hardware stays the same when the resource that represents it is added, renamed or deleted.
 */
import type { Milliseconds, NodeName } from '@holdfast/base';
import { promisedResetMs, type ReplicatedFenceProof } from '@holdfast/controller';
import {
  type FenceDevice,
  fencePlanFor,
  type FencerResult,
  IMPLIED_WATCHDOG,
  isWatchdogFenceDevice,
  machineSuffix,
} from '@holdfast/fencing';
import type { NodeMachine } from './state.ts';

/** No resource can have this ID. */
const STORED_ID = '#watchdog';

export type WatchdogDrillResult = {
  readonly target: NodeName;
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
export function watchdogDrillInput(
  { fencer }: NodeMachine,
  { settings, ...result }: WatchdogDrillResult,
): FencerResult & { kind: 'drilled' } {
  const drilledPath = settings + machineSuffix(fencer.config, result.target);
  const path = result.isGood ? { drilledPath } : { wrongPath: settings };
  return { kind: 'drilled', id: '', device: STORED_ID, hasSwitched: true, ...result, ...path };
}

/** A watchdog works without an executor, so the drill of any member counts. An earlier machine's success does not. */
export function lastWatchdogDrill(
  state: NodeMachine,
  target: NodeName,
): ReplicatedFenceProof | undefined {
  const last = state.controller.replica.proofs
    .filter((each) => each.target === target && each.device === STORED_ID)
    .sort((a, b) => (a.order ?? a.atMs) - (b.order ?? b.atMs))
    .at(-1);
  const suffix = machineSuffix(state.fencer.config, target);
  if (suffix === '' || last?.isGood !== true) return last;
  return last.drilledPath?.endsWith(suffix) === true
    ? { ...last, drilledPath: last.drilledPath.slice(0, -suffix.length) }
    : undefined;
}

/** Returns the failed drills, once for each device that represents a watchdog. */
export function failedWatchdogDrills(state: NodeMachine): readonly ReplicatedFenceProof[] {
  const configured = state.fencer.config.devices.filter(isWatchdogFenceDevice);
  return state.controller.replica.proofs
    .filter((each) => !each.isGood && each === lastWatchdogDrill(state, each.target))
    .flatMap((drill) =>
      [...configured, IMPLIED_WATCHDOG].map(({ id }) => ({ ...drill, device: id })),
    );
}
