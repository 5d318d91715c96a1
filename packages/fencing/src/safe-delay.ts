/** Derives the shortest fencing delay with which one node of a pair wins a race, from the times of real drills. */
import { type NodeName, shellLine } from '@holdfast/base';
import { fenceLevelsFor } from './configuration.ts';
import { fenceDeviceTimeoutMs } from './device.ts';
import { levelDischargeMs } from './discharge.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import { firstFenceWait, waitOfFenceLevel, withoutManualFencing } from './level-wait.ts';
import { isPowerSwitch, isWatchdogFenceDevice } from './proof.ts';
import { RACE_SKEW_MS } from './race.ts';
import { fencePlanFor } from './topology.ts';

export type SafeDelayQuestion = {
  readonly nodes: readonly [NodeName, NodeName];
  readonly fencer: FencingConfig;
  readonly detectMs: number;
  readonly priorityDelayMs: number;
  /** Returns what the cluster adds to the configured delays before `target` is fenced, if it has the priority. */
  readonly addedMs?: (target: NodeName) => number;
  /** Returns the slowest real drill of the device's level, without delays. */
  readonly drilledMs: (target: NodeName, device: string) => number | undefined;
  /** Returns the time that the device currently needs for a status query. */
  readonly queriedMs?: (target: NodeName, device: string) => number;
  /** Returns true if a drill has ever measured a device of the target, even one that has since been replaced. */
  readonly wasDrilled?: (target: NodeName) => boolean;
};

/** Sets a parameter of a device, or a cluster property if `device` is null. A null value deletes it. */
export type FenceDelayChange = {
  readonly device: string | null;
  readonly name: string;
  readonly value: string | null;
};

type MeasuredLevel = {
  readonly target: NodeName;
  readonly devices: readonly string[];
  readonly drilledMs: number | null;
  readonly queriedMs: number;
  /** The loser can send "off" until its supply has drained, which may take much longer than in the drill. */
  readonly dischargeMs: number;
  /** The timeouts of the earlier levels, and the delays that the winner itself must wait for. */
  readonly beforeMs: number;
};

/** The `fence.race` method documents the fields. */
export type SafeFenceDelay = {
  readonly protects: NodeName | null;
  readonly configuredMs: number;
  readonly shortestMs: number | null;
  readonly skewMs: number;
  readonly levels: readonly MeasuredLevel[];
  readonly commands: readonly string[];
  readonly changes: readonly FenceDelayChange[];
  readonly risk: 'too-short' | 'unmeasured' | null;
};

/** A device can be slower than in any drill. */
const MARGIN = 1.5;
const BASE = 'pcmk_delay_base';
const DELAY_PARAMETERS: readonly string[] = [BASE, 'pcmk_delay_max', 'delay'];

/** Returns undefined unless each node has a device that can fence it. */
export function deriveSafeFenceDelay(question: SafeDelayQuestion): SafeFenceDelay | undefined {
  const { nodes, fencer, priorityDelayMs } = question;
  if (nodes.some((node) => racingLevels(fencer, node).length === 0)) return undefined;
  if (priorityDelayMs > 0) {
    const levels = nodes.flatMap((target) => measure(question, target, []));
    const set = (delay: string): FenceDelayChange[] => [
      { device: null, name: 'priority-fencing-delay', value: delay },
    ];
    return { protects: null, configuredMs: priorityDelayMs, ...conclude(question, levels, set) };
  }
  const waitMs = (node: NodeName): number =>
    waitOfFenceLevel(racingLevels(fencer, node)[0] ?? [], node).leastMs;
  const [one, two] = nodes;
  const [protects, target] = waitMs(two) > waitMs(one) ? [two, one] : [one, two];
  // Later levels inherit the first one's delay. Without a topology, any device may turn out to be the first.
  const delayed = racingLevels(fencer, protects).slice(
    0,
    fenceLevelsFor(fencer, protects).length > 0 ? 1 : undefined,
  );
  const levels = measure(question, target, delayed.flat());
  const set = (delay: string): FenceDelayChange[] =>
    delayed.flatMap((level) => delayChanges(level, `${protects}:${delay}`));
  return { protects, configuredMs: waitMs(protects), ...conclude(question, levels, set) };
}

/** The time allowed for an "off" that has already been sent to take effect, if no configured delay allows more. */
export const OFF_IN_FLIGHT_MS = 4000;

/** Returns how long a node must stay alive to conclude that no "off" was on its way to a fast device. */
export function offInFlightMs(fencer: FencingConfig, node: NodeName): number {
  const switches = racingLevels(fencer, node).flat().filter(isPowerSwitch);
  return switches.length === 0 ? 0 : OFF_IN_FLIGHT_MS + levelDischargeMs(switches);
}

/** A watchdog sends no command, and therefore takes no part in a race. */
export function racingLevels(
  fencer: FencingConfig,
  target: NodeName,
): readonly (readonly FenceDevice[])[] {
  return fencePlanFor(withoutManualFencing(fencer), { target, action: 'off' }).filter(
    (level) => !level.some(isWatchdogFenceDevice),
  );
}

/** The commands remove the target's delays from the devices in `rewritten`. */
function measure(
  { fencer, drilledMs, queriedMs }: SafeDelayQuestion,
  target: NodeName,
  rewritten: readonly FenceDevice[],
): readonly MeasuredLevel[] {
  let [waitMs, elapsedMs] = [0, 0];
  return racingLevels(fencer, target).map((level) => {
    waitMs += waitOfFenceLevel(
      level.filter((each) => !rewritten.includes(each)),
      target,
    ).mostMs;
    const beforeMs = elapsedMs + waitMs;
    elapsedMs = level.reduce(
      (sum, each) => sum + fenceDeviceTimeoutMs(each, 'off', fencer),
      beforeMs,
    );
    const devices = level.map(({ id }) => id);
    const times = devices.flatMap((id) => drilledMs(target, id) ?? []);
    return {
      target,
      devices,
      drilledMs: times.length < devices.length ? null : Math.max(...times),
      queriedMs: devices.reduce((sum, id) => sum + (queriedMs?.(target, id) ?? 0), 0),
      dischargeMs: levelDischargeMs(level),
      beforeMs,
    };
  });
}

/** An idle ring holds the token for about a tenth of the detection time, which matters with long timeouts. */
export function raceSkewMs(detectMs: number): number {
  return Math.max(RACE_SKEW_MS, 2000 + Math.ceil(detectMs / 10));
}

function conclude(
  question: SafeDelayQuestion,
  levels: readonly MeasuredLevel[],
  set: (delay: string) => readonly FenceDelayChange[],
): Omit<SafeFenceDelay, 'protects' | 'configuredMs'> {
  const skewMs = raceSkewMs(question.detectMs);
  const untested = new Set(
    levels.filter(({ drilledMs }) => drilledMs === null).map(({ target }) => target),
  );
  const slowestMs = Math.max(
    ...levels.map((level) => level.beforeMs + MARGIN * switchingMs(level) + level.dischargeMs),
  );
  const seconds = Math.floor((skewMs + slowestMs) / 1000) + 1;
  const changes = untested.size > 0 ? [] : set(`${seconds}s`);
  const drills = [...untested].map((node) => ['fence', 'drill', node, '--really']);
  return {
    shortestMs: untested.size > 0 ? null : 1000 * seconds,
    skewMs,
    levels,
    commands: [...drills, ...changes.map(commandFor)].map((words) => shellLine('crm', ...words)),
    changes,
    risk: riskOf(question, levels, skewMs),
  };
}

/** A device that has become slow since its drill needs at least as long for "off" as for a query. */
function switchingMs({ drilledMs, queriedMs }: MeasuredLevel): number {
  return Math.max(drilledMs ?? 0, queriedMs);
}

/**
 * Judges the configured delay against a split alone, in which every level works. The margin is left out, because it
 * exists to absorb a slightly slower drill.
 */
function riskOf(
  { nodes: [one, two], fencer, priorityDelayMs, addedMs, wasDrilled }: SafeDelayQuestion,
  levels: readonly MeasuredLevel[],
  skewMs: number,
): SafeFenceDelay['risk'] {
  const automatic = withoutManualFencing(fencer);
  const switches = fencer.devices.filter(isPowerSwitch).map(({ id }) => id);
  const risks = [one, two].map((target) => {
    const first = levels.find(
      (each) => each.target === target && each.devices.some((id) => switches.includes(id)),
    );
    const other = target === one ? two : one;
    const headStartMs =
      priorityDelayMs +
      (addedMs?.(other) ?? 0) +
      firstFenceWait(automatic, other).leastMs -
      firstFenceWait(automatic, target).mostMs;
    if (first === undefined || headStartMs <= 0) return null;
    if (first.drilledMs === null) return wasDrilled?.(target) === true ? 'unmeasured' : null;
    return headStartMs <= skewMs + switchingMs(first) + first.dischargeMs ? 'too-short' : null;
  });
  return risks.includes('too-short') ? 'too-short' : (risks.find((each) => each !== null) ?? null);
}

function commandFor({ device, name, value }: FenceDelayChange): readonly string[] {
  if (device === null) return ['configure', 'property', `${name}=${value ?? ''}`];
  return [
    'resource',
    'param',
    device,
    ...(value === null ? ['delete', name] : ['set', name, value]),
  ];
}

/** Sets the delay on one device of the level before it removes the other delays, which would add to it or cap it. */
function delayChanges(level: readonly FenceDevice[], value: string): FenceDelayChange[] {
  const [first] = level;
  const deletions = level.flatMap((device) =>
    DELAY_PARAMETERS.filter(
      (name) => device.parameters[name] !== undefined && (device !== first || name !== BASE),
    ).map((name) => ({ device: device.id, name, value: null })),
  );
  return [{ device: first?.id ?? '', name: BASE, value }, ...deletions];
}
