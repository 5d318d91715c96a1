/**
 * Predicts the outcome of each possible network split from the configured delays: which node fences which, at what
 * time, and which node survives. This lets operators know the outcome before a cable fails.
 */
import { formatDuration, listOf, milliseconds, type NodeName } from '@holdfast/base';
import { fenceDeviceTimeoutMs } from './device.ts';
import { levelDischargeMs } from './discharge.ts';
import type { FenceOrder, FencingConfig } from './fencer-types.ts';
import { waitOfFenceLevel, withoutManualFencing } from './level-wait.ts';
import { fencePlanFor } from './topology.ts';

export type ForecastFence = {
  readonly by: NodeName;
  readonly target: NodeName;
  readonly devices: readonly string[];
  /** Time in milliseconds from the split until the command to the last device of the first level. */
  readonly leastMs: number;
  readonly mostMs: number;
  /** The timeout of the level's devices. */
  readonly timeoutMs: number;
  /** How long the target may keep running, and fencing, after the level is off. */
  readonly dischargeMs: number;
};

export type RaceCut = {
  readonly sides: readonly (readonly NodeName[])[];
  readonly shots: readonly ForecastFence[];
  readonly survivors: readonly NodeName[];
  readonly verdict: string;
  readonly isSafe: boolean;
};

export type RaceForecast = { readonly cuts: readonly RaceCut[]; readonly notes: readonly string[] };

/** With more nodes than this, only splits that isolate a single node are listed. */
const NODES_MAX = 6;
/** Approximate difference between the times at which the two sides detect a split and act on it. */
export const RACE_SKEW_MS = 3000;

/** The cluster properties that the forecast needs. */
export type RaceCluster = {
  readonly nodes: readonly NodeName[];
  readonly fencer: FencingConfig;
  /** True if `stonith-enabled` is false. */
  readonly isFencingDisabled?: boolean;
  /** True if no resource needs fencing. */
  readonly isHotStandbyOnly?: boolean;
  /** True if the side with the arbitrator's vote fences without a delay. */
  readonly skipsDelays?: boolean;
  /** Time from a split to the new membership: the token and consensus timeouts plus a small margin. */
  readonly detectMs: number;
  /** Returns true if the side has quorum immediately after a split of the full cluster. */
  readonly isQuorate: (side: readonly NodeName[]) => boolean;
  /** Returns the member of the side that would execute the request. */
  readonly executorOf: (order: FenceOrder, side: readonly NodeName[]) => NodeName | undefined;
  /** Returns the delay that precedes those of the devices when `side` fences the target. */
  readonly priorityDelayMs: (target: NodeName, side: readonly NodeName[]) => number;
  /** Returns what `side` adds to its delays because it cannot serve. */
  readonly yieldMs?: (side: readonly NodeName[]) => number;
};

export function forecastRace(cluster: RaceCluster): RaceForecast {
  const { nodes } = cluster;
  const notes: string[] = [];
  if (nodes.length > NODES_MAX)
    notes.push(
      `with more than ${NODES_MAX} nodes, only splits that isolate a single node are shown`,
    );
  if (nodes.length < 2) notes.push('a one-node cluster cannot be partitioned');
  notes.push(
    'times are measured from the split until the command reaches the device, and exclude the time that the device takes to act',
  );
  const cuts = splits(nodes).map((left) =>
    judge(
      cluster,
      left,
      nodes.filter((name) => !left.includes(name)),
    ),
  );
  return { cuts, notes };
}

/** Returns one side of every possible split into two partitions: the side that contains the first node. */
function splits(nodes: readonly NodeName[]): readonly (readonly NodeName[])[] {
  if (nodes.length > NODES_MAX) return nodes.map((name) => [name]);
  const [first, ...rest] = nodes;
  if (first === undefined) return [];
  const all: NodeName[][] = [];
  for (let mask = 0; mask < 2 ** rest.length - 1; mask += 1) {
    all.push([first, ...rest.filter((_, index) => (mask & (1 << index)) !== 0)]);
  }
  return all;
}

function judge(cluster: RaceCluster, a: readonly NodeName[], b: readonly NodeName[]): RaceCut {
  const hasA = cluster.isQuorate(a);
  const hasB = cluster.isQuorate(b);
  if (cluster.isFencingDisabled === true && (hasA || hasB)) return withoutFencing(cluster, a, b);
  const shotsA = hasA ? b.map((target) => shotAt(cluster, a, target)) : [];
  const shotsB = hasB ? a.map((target) => shotAt(cluster, b, target)) : [];
  const shots = [...shotsA, ...shotsB].flatMap((shot) => shot ?? []);
  const common = { sides: [a, b], shots };
  if (!hasA && !hasB) {
    const verdict = 'neither side has quorum: no node will be fenced, and all resources will stop';
    return { ...common, survivors: [...a, ...b], verdict, isSafe: true };
  }
  if (hasA !== hasB) {
    const [winners, losers, ours] = hasA ? [a, b, shotsA] : [b, a, shotsB];
    return { ...common, ...oneSided(winners, losers, ours) };
  }
  return { ...common, ...duel([a, shotsA], [b, shotsB]) };
}

function withoutFencing(
  { isHotStandbyOnly: isSafe = false }: RaceCluster,
  a: readonly NodeName[],
  b: readonly NodeName[],
): RaceCut {
  const verdict = isSafe
    ? 'no node is fenced: each side that has quorum holds the addresses of the hot standbys until the split ends'
    : "fencing is disabled (stonith-enabled): a side that has quorum starts the other side's resources at once, so they MAY RUN TWICE";
  return { sides: [a, b], shots: [], survivors: [...a, ...b], verdict, isSafe };
}

function shotAt(
  { detectMs, fencer, executorOf, priorityDelayMs, yieldMs, skipsDelays = false }: RaceCluster,
  side: readonly NodeName[],
  target: NodeName,
): ForecastFence | undefined {
  const order = { target, action: 'off' } as const;
  const level = fencePlanFor(withoutManualFencing(fencer), order)[0] ?? [];
  const by = executorOf(order, side);
  if (by === undefined || level.length === 0) return undefined;
  const wait = waitOfFenceLevel(level, target);
  const beforeMs = detectMs + priorityDelayMs(target, side) + (yieldMs?.(side) ?? 0);
  const leastMs = skipsDelays ? detectMs : beforeMs + wait.leastMs;
  const mostMs = skipsDelays ? detectMs : beforeMs + wait.mostMs;
  const timeoutMs = level.reduce(
    (total, each) => total + fenceDeviceTimeoutMs(each, 'off', fencer),
    0,
  );
  const devices = level.map(({ id }) => id);
  return { by, target, devices, leastMs, mostMs, timeoutMs, dischargeMs: levelDischargeMs(level) };
}

type Verdict = Pick<RaceCut, 'survivors' | 'verdict' | 'isSafe'>;

function oneSided(
  winners: readonly NodeName[],
  losers: readonly NodeName[],
  shots: readonly (ForecastFence | undefined)[],
): Verdict {
  const words = `${listOf(winners)} ${winners.length === 1 ? 'has' : 'have'} quorum`;
  const missing = losers.filter((_, index) => shots[index] === undefined);
  if (missing.length > 0) {
    const verdict = `${words}, but there is no fence device for ${missing.join(', ')}, whose resources will therefore not be recovered`;
    return { survivors: winners, verdict, isSafe: false };
  }
  const verdict = `${words} and survive${winners.length === 1 ? 's' : ''}`;
  return { survivors: winners, verdict, isSafe: true };
}

type Side = readonly [readonly NodeName[], readonly (ForecastFence | undefined)[]];

/**
 * Predicts the outcome of a split in which both sides may fence. The side that is certain to act later loses, provided
 * that the other side's device is fast enough.
 */
function duel(left: Side, right: Side): Verdict {
  const [a, shotsA] = left;
  const [b, shotsB] = right;
  const missing = [
    ...b.filter((_, index) => shotsA[index] === undefined),
    ...a.filter((_, index) => shotsB[index] === undefined),
  ];
  if (missing.length === a.length + b.length) {
    const verdict =
      "both sides keep running, and no device can fence either: before one side starts the other's resources, an administrator must confirm that the other side is off (crm fence confirm)";
    return { survivors: missing, verdict, isSafe: false };
  }
  if (missing.length > 0) {
    const verdict = `both sides keep running, and no device can fence ${missing.join(', ')}, so that side fences the other and survives`;
    return { survivors: missing, verdict, isSafe: false };
  }
  const [byA, byB] = [shotsA.flatMap((shot) => shot ?? []), shotsB.flatMap((shot) => shot ?? [])];
  if (timeToActMs(byA, byB) > 0) return won(a, timeToActMs(byA, byB), byA);
  if (timeToActMs(byB, byA) > 0) return won(b, timeToActMs(byB, byA), byB);
  const windowMs = RACE_SKEW_MS + Math.max(...[...byA, ...byB].map((shot) => shot.dischargeMs));
  const verdict = `both sides fence each other within ${text(windowMs)}: BOTH MAY GO DOWN; set pcmk_delay_base to more than this interval on the device that fences the more important node`;
  return { survivors: [], verdict, isSafe: false };
}

/** Returns how long one side's devices may take, if its targets are to be dead before they send their own commands. */
function timeToActMs(own: readonly ForecastFence[], other: readonly ForecastFence[]): number {
  const deadMs = Math.max(...own.map(({ mostMs, dischargeMs }) => mostMs + dischargeMs));
  return Math.min(...other.map(({ leastMs }) => leastMs)) - deadMs - RACE_SKEW_MS;
}

/** With a shorter timeout, fencing would fail on devices that work normally. */
const USABLE_TIMEOUT_MS_MIN = 10_000;

function won(
  winners: readonly NodeName[],
  roomMs: number,
  shots: readonly ForecastFence[],
): Verdict {
  const timeoutMs = Math.max(...shots.map((shot) => shot.timeoutMs));
  const devices = [...new Set(shots.flatMap((shot) => shot.devices))].join(', ');
  const who = listOf(winners);
  const survives = `${who} survive${winners.length === 1 ? 's' : ''}`;
  const fix =
    roomMs > USABLE_TIMEOUT_MS_MIN
      ? `increase the delay or set pcmk_off_timeout (now ${text(timeoutMs)}) below that time`
      : `increase the delay by ${text(Math.max(0, timeoutMs - roomMs))}`;
  const verdict =
    roomMs >= timeoutMs
      ? `${survives}, even if ${devices} takes the full timeout of ${text(timeoutMs)}`
      : `${survives} if ${devices} acts within ${text(roomMs)}; to cover its full timeout, ${fix}`;
  return { survivors: winners, verdict, isSafe: true };
}

function text(ms: number): string {
  return formatDuration(milliseconds(ms));
}
