/** Updates the fencer's records when the cluster or its configuration changes. */
import { instant } from '@holdfast/base';
import type { FencingConfig } from '@holdfast/fencing';
import { findDevice } from './device-use.ts';
import { planPathChecks } from './path-checks.ts';
import { forgetPaths, pathOf } from './paths.ts';
import { deferPowerOn, endRelayWatch, postponePowerOn } from './power-on.ts';
import { RESOURCE_PAUSE_MS, RETRY_MS_MAX } from './probes.ts';
import type { FencerCluster } from './protocol.ts';
import type { StepContext } from './state.ts';

export const UNKNOWN_CLUSTER: FencerCluster = {
  self: undefined,
  members: [],
  nodeCount: 1,
  isQuorate: false,
  departed: [],
  fencedByOthers: [],
  failedTargets: [],
  abandonedTargets: [],
  failedDevices: [],
  manualOffs: [],
};

export function onClusterChanged(turn: StepContext, cluster: FencerCluster): void {
  const { state, now } = turn;
  const before = state.cluster;
  state.cluster = cluster;
  planPathChecks(turn);
  const joined = cluster.members.filter((name) => !before.members.includes(name));
  forgetPaths(turn, ({ target }) => target !== undefined && joined.includes(target));
  for (const { target, releasedAt } of state.powerOns)
    if (joined.length > 0 && releasedAt === undefined) postponePowerOn(turn, target);
  for (const target of joined) endRelayWatch(turn, target);
  // The departures that a daemon finds at startup may be older than its pending commands.
  for (const target of before === UNKNOWN_CLUSTER ? [] : cluster.departed)
    if (!before.departed.includes(target)) deferPowerOn(turn, target);
  for (const device of cluster.failedDevices) {
    if (before.failedDevices.includes(device)) continue;
    const path = pathOf(turn, device, undefined);
    path.nextProbeAt = instant(now + RESOURCE_PAUSE_MS);
    if (now - path.attemptedAt > RETRY_MS_MAX) path.attempts = 0;
  }
}

/** Forgets the failures of the devices whose settings have changed. */
export function onConfigured(turn: StepContext, config: FencingConfig): void {
  const { state } = turn;
  const settingsIn = (each: FencingConfig, id: string): string =>
    JSON.stringify(findDevice({ config: each }, id) ?? null);
  forgetPaths(
    turn,
    ({ device }) => settingsIn(config, device) !== settingsIn(state.config, device),
  );
  state.config = config;
  planPathChecks(turn);
}
