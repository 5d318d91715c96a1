/**
 * Lengthens the fencing delays of a pair if they would let both nodes switch each other off
 * (`docs/internals/decisions/0042-implied-fencing.md`).
 *
 * Invariant: the result depends only on what both nodes know, so they agree on it without a message. The rest of the
 * fencing code treats the lengthened delays like configured ones.
 */
import { fenceAgentFacts, type NodeName } from '@holdfast/base';
import { levelDischargeMs } from './discharge.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import { areWaitsApart, type FenceWait, firstFenceWait, waitOfFenceLevel } from './level-wait.ts';
import { isManualFenceDevice, isPowerSwitch, isWatchdogFenceDevice } from './proof.ts';
import { RACE_SKEW_MS } from './race.ts';
import { OFF_IN_FLIGHT_MS, raceSkewMs, racingLevels } from './safe-delay.ts';
import { type FencingPair, HEAD_START_MS_MIN, isRace, withAddedDelay } from './turns.ts';

export type RaceFacts = {
  /** The node that is protected if the configuration protects neither. */
  readonly first: NodeName;
  /** The time from a split to the new membership. */
  readonly detectMs: number;
  /** Returns the slowest real drill of the device's level with its current settings, without delays. */
  readonly drilledMs: (target: NodeName, device: FenceDevice) => number | undefined;
};

/** Returns the pair with delays that leave one node running after a split, whichever has the higher priority. */
export function withSafeHeadStart(pair: FencingPair, facts: RaceFacts): FencingPair {
  const fencer = { ...pair.fencer, devices: pair.fencer.devices.filter(canSwitchPeerOff) };
  if (!isRace(fencer, [pair.self, pair.peer])) return pair;
  const race = { ...facts, fencer };
  return withSafePriorityDelay(withSafeDeviceDelay(pair, race), race);
}

type Race = RaceFacts & { readonly fencer: FencingConfig };

/** `fence_kdump` only listens, so in a split the delay of the level after it decides. */
function isListening({ agent }: FenceDevice): boolean {
  return fenceAgentFacts(agent).variant === 'kdump';
}

function listeningLevels({ fencer }: FencingPair, target: NodeName): number {
  return racingLevels(fencer, target).filter((level) => level.some(isListening)).length;
}

function canSwitchPeerOff(device: FenceDevice): boolean {
  return !isListening(device) && !isManualFenceDevice(device) && !isWatchdogFenceDevice(device);
}

/** Returns the head start that a node needs to stop `target` before that node sends its own "off". */
function neededMs({ fencer, detectMs, drilledMs }: Race, target: NodeName): number {
  const [level = []] = racingLevels(fencer, target);
  // The drill of a shared disk includes `msgwait`, whereas a running target stops as soon as it reads the message.
  const switches = level.filter(isPowerSwitch);
  const times = switches.flatMap((device) => drilledMs(target, device) ?? []);
  const switchingMs =
    times.length < Math.max(1, switches.length)
      ? RACE_SKEW_MS + OFF_IN_FLIGHT_MS
      : raceSkewMs(detectMs) + Math.max(...times) + 1;
  return 1000 * Math.ceil((switchingMs + levelDischargeMs(level)) / 1000);
}

/** A head start that the skew can consume says nothing about the devices, so it is replaced with a generous one. */
function lengthenedMs(headStartMs: number, leastMs: number): number {
  return headStartMs > RACE_SKEW_MS ? leastMs : Math.max(leastMs, HEAD_START_MS_MIN);
}

/** Returns the node that the devices' delays protect, followed by its peer. */
function byProtection(pair: FencingPair, race: Race): readonly [NodeName, NodeName] {
  const { self, peer } = pair;
  const { fencer, first } = race;
  const sum = ({ leastMs, mostMs }: FenceWait): number => leastMs + mostMs;
  const lead = (waitOf: (target: NodeName) => FenceWait): number =>
    sum(waitOf(self)) - sum(waitOf(peer));
  const order =
    lead((target) => firstFenceWait(fencer, target)) ||
    listeningLevels(pair, self) - listeningLevels(pair, peer) ||
    lead((target) => waitOfFenceLevel(racingLevels(fencer, target).flat(), target)) ||
    (self === first ? 1 : -1);
  return order > 0 ? [self, peer] : [peer, self];
}

function withSafeDeviceDelay(pair: FencingPair, race: Race): FencingPair {
  const [target, other] = byProtection(pair, race);
  const [longer, shorter] = [
    firstFenceWait(race.fencer, target),
    firstFenceWait(race.fencer, other),
  ];
  // With a priority delay, `priorityTieDelayMs` decides between such waits.
  if (pair.priorityDelayMs > 0 && !areWaitsApart(longer, shorter, RACE_SKEW_MS)) return pair;
  const headStartMs = longer.leastMs - shorter.mostMs;
  const leastMs = neededMs(race, other);
  if (headStartMs >= leastMs) return pair;
  const delayMs = lengthenedMs(headStartMs, leastMs) - headStartMs;
  return { ...pair, addedDelay: { target, delayMs } };
}

/** The priority delay is long enough if it outweighs the devices' delays, or if they outweigh it. */
function withSafePriorityDelay(pair: FencingPair, race: Race): FencingPair {
  const { self, peer, priorityDelayMs } = pair;
  if (priorityDelayMs === 0) return pair;
  const waitOf = (target: NodeName): FenceWait =>
    withAddedDelay(pair, target, firstFenceWait(race.fencer, target));
  const cases = [[self, peer] as const, [peer, self] as const].map(([favorite, other]) => {
    const headStartMs = waitOf(favorite).leastMs + priorityDelayMs - waitOf(other).mostMs;
    const reversedMs = waitOf(other).leastMs - waitOf(favorite).mostMs - priorityDelayMs;
    const leastMs = neededMs(race, other);
    const missingMs = headStartMs < leastMs ? lengthenedMs(headStartMs, leastMs) - headStartMs : 0;
    // After a level that only listens, the priority delay is served again, which uses up the reversed head start.
    const isReversed =
      reversedMs >= neededMs(race, favorite) && listeningLevels(pair, favorite) === 0;
    return { missingMs, isSafe: missingMs === 0 || isReversed };
  });
  if (cases.every(({ isSafe }) => isSafe)) return pair;
  const addedMs = Math.max(...cases.map(({ missingMs }) => missingMs));
  return { ...pair, priorityDelayMs: priorityDelayMs + addedMs };
}
