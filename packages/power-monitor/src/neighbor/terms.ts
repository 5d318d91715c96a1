/** Decides from the configuration and the placement whether this node may waive its fencing delay, and at what price. */
import type { NodeName } from '@holdfast/base';
import {
  cutsOnlyAccess,
  deviceHost,
  type DeviceLevel,
  fencePlanFor,
  fenceTurnAgainst,
  fenceYieldMs,
  isPowerSwitch,
  switchingDevicesOf,
  waitOfFenceLevel,
  withAddedDelay,
} from '@holdfast/fencing';
import { configuredLevels } from '../peers.ts';
import type { PowerMonitorState } from '../state.ts';
import type { PairFacts, WaiverTerms } from './protocol.ts';

/** Returns undefined if no delay makes this node the winner of a fence race against `peer`. */
export function waiverTerms(
  state: PowerMonitorState,
  facts: PairFacts,
  peer: NodeName,
): WaiverTerms | undefined {
  const { config, self } = state;
  const own = fencePlanFor(config, { target: self, action: 'off' });
  const others = fencePlanFor(config, { target: peer, action: 'off' });
  if (own[0] === undefined || others[0] === undefined) return undefined;
  const { priorityDelayMs, addedDelay } = facts;
  const pair = { fencer: config, self, peer, priorityDelayMs, addedDelay };
  const { leastMs } = withAddedDelay(pair, self, waitOfFenceLevel(own[0], self));
  const { mostMs } = withAddedDelay(pair, peer, waitOfFenceLevel(others[0], peer));
  if (leastMs + priorityDelayMs <= mostMs) return undefined;
  const hosts = [...new Set(others.flat().flatMap((device) => deviceHost(device) ?? []))];
  const { delayMs, sendMs: holderMs } = fenceTurnAgainst(pair, self);
  const yieldMs = fenceYieldMs(pair);
  // A peer whose daemon restarts forgets the turns, and resumes alone after `stonith-timeout`.
  const tooLong =
    yieldMs > config.timeoutMs
      ? `stonith-timeout is less than ${Math.ceil(yieldMs / 1000)} s`
      : undefined;
  return {
    delayMs,
    turns: { holderMs, yieldMs },
    hosts,
    obstacle:
      facts.obstacle ??
      deviceObstacle(state, own, others) ??
      placementObstacle(facts, self, peer) ??
      tooLong,
  };
}

function deviceObstacle(
  { config, self }: PowerMonitorState,
  own: readonly DeviceLevel[],
  others: readonly DeviceLevel[],
): string | undefined {
  if (config.powerQueries !== 'evidence') return 'fence-evidence is false';
  const other = [...own, ...others]
    .flatMap(switchingDevicesOf)
    .find((device) => !isPowerSwitch(device) || cutsOnlyAccess(device));
  if (other !== undefined) return `${other.id} is not a power switch`;
  const hidden = others
    .flatMap(switchingDevicesOf)
    .find((device) => deviceHost(device) === undefined);
  if (hidden !== undefined) return `${hidden.id} has no ip parameter`;
  return configuredLevels(config, self).length === 0
    ? `no fencing level of ${self} can be queried for power`
    : undefined;
}

/** A waiver postpones the fencing of a hung peer, so it is given only while no resource would wait for that. */
function placementObstacle(facts: PairFacts, self: NodeName, peer: NodeName): string | undefined {
  if (facts.isPeerServing)
    return `${peer} runs resources, whose recovery would be delayed in exchange`;
  if (facts.isPeerRestricted)
    return `standby, maintenance, a fail count or a constraint may keep resources off ${peer}`;
  if (!facts.isServing) return `${self} runs no resources`;
  return facts.isFencing ? 'a fencing operation is in progress' : undefined;
}
