/** Predicts whether the other members could fence a node, and how long that would take. */
import { fail, type NodeName, OCF, ok, type Result } from '@holdfast/base';
import {
  type DeviceLevel,
  deviceKnowsTarget,
  everyFenceDevice,
  type FenceDevice,
  fenceDeviceTimeoutMs,
  fencePlanFor,
  type FencingConfig,
  isManualFenceDevice,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
  waitOfFenceLevel,
} from '@holdfast/fencing';
import type { MemberLossFacts, NodeLossFacts } from '@holdfast/node';
import {
  type Cluster,
  failedOperationText,
  primitivesOf,
  priorityFencingDelay,
} from '@holdfast/status';
import type { FailingQuery, MissingFile, Obstacle } from './model.ts';
import { missingFileObstacles } from './missing-files.ts';

export type FenceQuestion = {
  readonly cluster: Cluster;
  readonly config: FencingConfig;
  readonly facts: NodeLossFacts;
  readonly missingFiles: readonly MissingFile[];
  readonly failingQueries: readonly FailingQuery[];
  readonly target: MemberLossFacts;
};

/** The assumed duration of a power-off by a device that has never switched this target. */
const UNTESTED_DEVICE_MS = 2000;
/** The usual `msgwait` of a shared disk, assumed until a fencing operation has measured it. */
const UNTESTED_SBD_MS = 10_000;

/** Returns the expected duration in milliseconds, or the reasons why no fencing level would succeed. */
export function forecastFencing(question: FenceQuestion): Result<number, readonly Obstacle[]> {
  const { cluster, config, facts, target } = question;
  if (!cluster.options.isFencing) return ok(0);
  const { name, watchdogWaitMs } = target;
  const order = { target: name, action: 'off' } as const;
  const levels = fencePlanFor(
    config,
    watchdogWaitMs === undefined ? order : { ...order, watchdogMs: watchdogWaitMs },
  );
  const executors = facts.members.map((each) => each.name).filter((each) => each !== name);
  const obstacles: Obstacle[] = [];
  let spentMs = priorityFencingDelay(cluster, name, (node) => executors.includes(node.name));
  for (const level of levels) {
    const found = executors.map((executor) =>
      level.flatMap((device) => deviceObstacle(question, device, executor) ?? []),
    );
    spentMs += waitOfFenceLevel(level, name).mostMs;
    if (found.some((each) => each.length === 0)) return ok(spentMs + levelMs(question, level));
    obstacles.push(...(found[0] ?? []));
    spentMs += Math.max(...level.map((device) => fenceDeviceTimeoutMs(device, 'off', config)));
  }
  return fail(levels.length === 0 ? [noDeviceObstacle(cluster, name)] : obstacles);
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

function levelMs({ facts, target }: FenceQuestion, level: DeviceLevel): number {
  const durations = level.map((device) => {
    if (isWatchdogFenceDevice(device)) return target.watchdogWaitMs ?? 0;
    const used = facts.proofs.find(
      (each) =>
        each.target === target.name &&
        each.device === device.id &&
        each.kind === 'cycled' &&
        each.isGood,
    );
    return used?.tookMs ?? (isSbdFenceDevice(device) ? UNTESTED_SBD_MS : UNTESTED_DEVICE_MS);
  });
  return durations.reduce((sum, each) => sum + each, 0);
}

function deviceObstacle(
  question: FenceQuestion,
  device: FenceDevice,
  executor: NodeName,
): Obstacle | undefined {
  const { name, watchdogWaitMs, sbdProblems } = question.target;
  const about = { code: 'fencing', subject: device.id };
  if (isManualFenceDevice(device)) {
    const text = `${device.id} waits for an administrator to confirm that ${name} is off`;
    return { ...about, text, fix: 'add a fence device that works unattended' };
  }
  if (isWatchdogFenceDevice(device)) {
    const text = `the cluster cannot rely on the watchdog of ${name} to reset it`;
    const fix = 'check the requirements in docs/operate/watchdog.md';
    return watchdogWaitMs === undefined ? { ...about, text, fix } : undefined;
  }
  const [problem] = isSbdFenceDevice(device) ? sbdProblems : [];
  if (problem !== undefined) return { ...about, text: problem, fix: null };
  const { cluster, missingFiles } = question;
  const [removed] = cluster.resources
    .flatMap(primitivesOf)
    .filter(({ xmlId }) => xmlId === device.id)
    .flatMap((resource) => missingFileObstacles(missingFiles, resource, executor));
  return (
    distrust(question, device) ??
    recordedFailure(question, device, executor) ??
    removed ??
    queryFailure(question, device, executor)
  );
}

function distrust(
  { facts, target: { name } }: FenceQuestion,
  { id }: FenceDevice,
): Obstacle | undefined {
  const found = facts.distrusted?.find(({ target, device }) => target === name && device === id);
  const fix = `correct the cabling or the host map, then run crm fence drill ${name} --really`;
  const text = `${id} has shown no power for ${name} while it was running`;
  return found && { code: 'fencing', subject: id, text, fix, sinceMs: found.atMs };
}

/**
 * A device's monitor does not name a target, so only these queries reveal a wrong plug. Usually two members query a
 * path. If both fail, it is assumed to be broken for the others too.
 */
function queryFailure(
  { failingQueries, target: { name } }: FenceQuestion,
  { id }: FenceDevice,
  executor: NodeName,
): Obstacle | undefined {
  const failing = failingQueries.filter(({ target, device }) => target === name && device === id);
  const found = failing.find((each) => each.executor === executor) ?? failing[1];
  return (
    found && {
      code: 'fencing',
      subject: id,
      text: `${found.executor} cannot query ${id} for ${name}: ${found.failure}`,
      fix: `repair the device or its parameters, then run crm fence drill ${name}`,
    }
  );
}

/** Returns the failure of the path's last use, or a failed operation of the device that no later use has disproved. */
function recordedFailure(
  { cluster, facts, target: { name } }: FenceQuestion,
  { id }: FenceDevice,
  executor: NodeName,
): Obstacle | undefined {
  const about = { code: 'fencing', subject: id };
  const proof = facts.proofs.find(
    (each) => each.target === name && each.device === id && each.executor === executor,
  );
  if (proof?.isGood === false && proof.wrongPath === undefined)
    return {
      ...about,
      text: `${executor} could not use ${id} for ${name}: ${proof.words}`,
      fix: `repair the device, then run crm fence drill ${name}`,
      sinceMs: proof.atMs,
    };
  const failure = deviceFailure(cluster, id, executor);
  if (failure === undefined) return undefined;
  // An operation's time is recorded in whole seconds.
  const sinceMs = failure.entry.lastRcChange * 1000;
  if (proof !== undefined && proof.atMs > sinceMs + 1000) return undefined;
  return {
    ...about,
    text: `fence device ${id} failed on ${failure.node.name}: ${failedOperationText(failure.entry)}`,
    fix: `repair the device, then run crm resource cleanup ${id}`,
    sinceMs,
  };
}

/**
 * Returns the device's failure as it applies to `executor`. A device that runs on the executor works there. One that
 * runs nowhere is assumed to be broken for every node once it has failed on any.
 */
function deviceFailure(
  { resources, failures }: Cluster,
  id: string,
  executor: NodeName,
): Pick<Cluster['failures'][number], 'node' | 'entry'> | undefined {
  const instances = resources.flatMap(primitivesOf).filter(({ xmlId }) => xmlId === id);
  const healthy = instances.filter(({ isFailed }) => !isFailed).flatMap(({ active }) => active);
  if (healthy.some(({ name }) => name === executor)) return undefined;
  const notInstalled = instances
    .flatMap(({ masked }) => [...masked])
    .filter(([, { rc }]) => rc === OCF.notInstalled)
    .map(([node, entry]) => ({ node, entry }));
  const failed = failures.filter(({ resource }) => resource.xmlId === id);
  const own = [...notInstalled, ...failed].findLast(({ node }) => node.name === executor);
  return own ?? (healthy.length === 0 ? failed.at(-1) : undefined);
}
