/** Predicts which fencing level the other members would use against a node. */
import {
  fail,
  listOf,
  type NodeName,
  ok,
  type Result,
  BUILT_IN_FENCE_AGENTS,
  parseDurationLeniently,
} from '@holdfast/base';
import {
  type DeviceLevel,
  deviceKindOf,
  deviceKnowsTarget,
  everyFenceDevice,
  failsTogetherWith,
  type FenceDevice,
  fenceDeviceTimeoutMs,
  fencePlanFor,
  isOwnHypervisor,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
  levelDischargeMs,
  switchingDevicesOf,
  waitOfFenceLevel,
  fenceDeviceTries,
} from '@holdfast/fencing';
import { fenceDrillCommand } from '@holdfast/findings';
import { type Cluster, hasEqualPriorities, priorityFencingDelay } from '@holdfast/status';
import { deviceObstacle, type FenceQuestion } from './fence-devices.ts';
import type { ForecastCause, Obstacle, ReadinessInput } from './model.ts';

export type FencingOutcome = {
  /** The level that would succeed. It is empty if fencing is disabled. */
  readonly level: DeviceLevel;
  readonly delayMs: number;
  /** The time that the levels before it would take to fail. */
  readonly failingMs: number;
  readonly switchMs: number;
};

/** The assumed duration of a power-off by a device that has not been drilled. */
const UNTESTED_DEVICE_MS = 2000;
/** The usual `msgwait` of a shared disk, assumed until a drill has measured it. */
const UNTESTED_SBD_MS = 10_000;
/** The default `login_timeout` of the built-in agents. */
const BMC_LOGIN_MS = 5000;

/** In a `circuit-loss`, the power fails before it reaches the node's outlet. */
type NodeFailure = 'hang' | 'power-loss' | 'circuit-loss';

/** Returns the expected outcome, or the reasons why no fencing level would succeed. */
export function forecastFencing(
  question: FenceQuestion,
  failure: NodeFailure,
): Result<FencingOutcome, readonly Obstacle[]> {
  const { cluster, config, facts, target } = question;
  if (!cluster.options.isFencing) return ok({ level: [], delayMs: 0, failingMs: 0, switchMs: 0 });
  const { name, watchdogWaitMs } = target;
  const order = { target: name, action: 'off' } as const;
  const levels = fencePlanFor(
    config,
    watchdogWaitMs === undefined ? order : { ...order, watchdogMs: watchdogWaitMs },
  );
  const executors = facts.members.map((each) => each.name).filter((each) => each !== name);
  const obstacles: Obstacle[] = [];
  let delayMs = requestDelayMs(question, executors);
  let failingMs = 0;
  for (const level of levels) {
    const unpowered = [
      ...(failure === 'hang' ? [] : powerLossObstacles(question, level)),
      ...(failure === 'circuit-loss' ? circuitLossObstacles(question, level, executors) : []),
    ];
    const found = executors.map((executor) => [
      ...level.flatMap((device) => deviceObstacle(question, device, executor) ?? []),
      ...unpowered,
    ]);
    delayMs += waitOfFenceLevel(level, name).mostMs;
    if (found.some((each) => each.length === 0))
      return ok({ level, delayMs, failingMs, switchMs: levelMs(question, level) });
    obstacles.push(...(found[0] ?? []));
    failingMs += Math.max(...level.map((device) => failingDeviceMs(question, device, failure)));
  }
  return fail(levels.length === 0 ? [noDeviceObstacle(cluster, name)] : obstacles);
}

function requestDelayMs({ cluster, target }: FenceQuestion, others: readonly NodeName[]): number {
  const configuredMs = priorityFencingDelay(cluster, target.name, ({ name }) =>
    others.includes(name),
  );
  const { addedMs = 0, priorityMs = configuredMs, tieMs = 0 } = target.delays ?? {};
  if (hasEqualPriorities(cluster)) return addedMs + tieMs;
  return addedMs + (configuredMs > 0 ? priorityMs : 0);
}

/** A BMC without power accepts no login, so its built-in agent gives up long before the fencer would. */
function failingDeviceMs(
  { config }: FenceQuestion,
  device: FenceDevice,
  failure: NodeFailure,
): number {
  const limitMs = fenceDeviceTimeoutMs(device, 'off', config);
  const isKnownBmc = deviceKindOf(device) === 'bmc' && BUILT_IN_FENCE_AGENTS.includes(device.agent);
  if (failure === 'hang' || !isKnownBmc) return limitMs;
  const loginMs = parseDurationLeniently(device.parameters['login_timeout']) ?? BMC_LOGIN_MS;
  return Math.min(limitMs, fenceDeviceTries(device, 'off') * loginMs);
}

function powerLossFix({ facts }: FenceQuestion): string {
  const needsArbitrator = facts.configuredNodes < 3 && facts.arbitrator === undefined;
  const option = needsArbitrator
    ? ' --qnetd-hostname HOST (a third host that runs holdfast-arbiter)'
    : '';
  return `crm cluster init watchdog${option}, or add another fencing level that does not depend on the power of the node (see crm analyze)`;
}

function powerLossObstacles(question: FenceQuestion, level: DeviceLevel): readonly Obstacle[] {
  const { name } = question.target;
  const { cluster, config } = question;
  const nodes = cluster.nodes.map((node) => node.name);
  return level
    .filter(
      (device) =>
        ['bmc', 'login', 'passive'].includes(deviceKindOf(device)) ||
        isOwnHypervisor(config, device, nodes),
    )
    .map(({ id }) => ({
      code: 'power-loss',
      subject: name,
      text: `if ${name} loses power, ${id} cannot confirm that it is off, and recovery waits for an operator`,
      fix: powerLossFix(question),
    }));
}

function circuitLossObstacles(
  question: FenceQuestion,
  level: DeviceLevel,
  others: readonly NodeName[],
): readonly Obstacle[] {
  const { config } = question;
  const { name } = question.target;
  return level
    .filter((device) => failsTogetherWith(config, device, name, others))
    .map(({ id }) => ({
      code: 'power-loss',
      subject: name,
      text: `if ${id} loses power together with ${name}, it cannot confirm that ${name} is off, and recovery waits for an operator`,
      fix: `${powerLossFix(question)}; if all nodes share one circuit, run crm configure rsc_defaults harmless-warnings=power-loss`,
    }));
}

function noDeviceObstacle({ cib }: Cluster, name: NodeName): Obstacle {
  const id = everyFenceDevice(cib.configuration).find(
    ({ device, isDisabled }) => isDisabled && deviceKnowsTarget(device, name) !== 'no',
  )?.device.id;
  if (id !== undefined) {
    const text = `fence device ${id} is disabled`;
    return { code: 'fencing', subject: id, text, fix: `crm resource start ${id}` };
  }
  const fix = 'add a fence device for it (docs/operate/fencing.md)';
  return { code: 'fencing', subject: name, text: `no device can fence ${name}`, fix };
}

/** A drill measures the whole level, without its delay. */
function drilledMs({ facts, target }: FenceQuestion, { id }: FenceDevice): number | undefined {
  const times = (facts.drilled ?? []).flatMap((each) =>
    each.target === target.name && each.device === id ? (each.drilledMs ?? []) : [],
  );
  return times.length === 0 ? undefined : Math.max(...times);
}

function levelMs(question: FenceQuestion, level: DeviceLevel): number {
  const measured = level.flatMap((device) => drilledMs(question, device) ?? []);
  const dischargeMs = levelDischargeMs(level);
  if (measured.length === level.length) return Math.max(...measured) + dischargeMs;
  const assumed = level.map((device): number => {
    if (isWatchdogFenceDevice(device)) return question.target.watchdogWaitMs ?? 0;
    return isSbdFenceDevice(device) ? UNTESTED_SBD_MS : UNTESTED_DEVICE_MS;
  });
  return assumed.reduce((sum, each) => sum + each, dischargeMs);
}

/** Returns what remains to be shown about a level that is expected to work. */
export function unprovenFencing(
  question: FenceQuestion,
  { level }: FencingOutcome,
): Obstacle | undefined {
  const { name } = question.target;
  if (question.cluster.options.isHotStandbyOnly) return undefined;
  if (level.length === 0) {
    const text = 'fencing is disabled, so a resource can run on two nodes';
    return {
      code: 'no-fencing',
      subject: 'stonith-enabled',
      text,
      fix: 'configure fencing (docs/operate/fencing.md)',
    };
  }
  const untested = switchingDevicesOf(level).filter((device) =>
    isWatchdogFenceDevice(device)
      ? question.provenWatchdogs?.includes(name) !== true
      : drilledMs(question, device) === undefined,
  );
  if (untested.length === 0) return undefined;
  const obstacle = untested.some(isWatchdogFenceDevice)
    ? question.watchdogObstacles?.find(({ node }) => node === name)?.text
    : undefined;
  const devices = listOf(untested.map(({ id }) => id));
  return {
    code: 'not-drilled',
    subject: `${devices} for ${name}`,
    text: `no drill has switched ${name} off with the current settings of ${devices}`,
    fix: obstacle ?? 'crm cluster rehearse --power-cycle',
  };
}

/** Adds the paths that have never been tested. A rehearsal tests them, so they are left out while one is due anyway. */
export function withUntestedPaths(
  steps: readonly ForecastCause[],
  { untestedPaths = [] }: ReadinessInput,
): readonly ForecastCause[] {
  if (steps.some(({ code }) => code === 'not-drilled' || code === 'no-fencing')) return steps;
  const added = untestedPaths.map(({ target, device, isWatchdog }) => ({
    code: 'path-untested',
    subject: `${device} for ${target}`,
    text: `a fencing path to ${target} through ${device} has never passed a test`,
    fix: fenceDrillCommand({ target, device, isWatchdog }),
    nodes: [target],
  }));
  return [...steps, ...added];
}
