/** Finds the reasons why a fence device would fail. */
import { type NodeName, OCF } from '@holdfast/base';
import {
  type FenceDevice,
  type FencingConfig,
  findMisassignments,
  isManualFenceDevice,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
  misassignmentOf,
} from '@holdfast/fencing';
import type { MemberLossFacts } from '@holdfast/node';
import { type Cluster, failedOperationText, primitivesOf } from '@holdfast/status';
import { missingFileObstacles } from './missing-files.ts';
import type { Obstacle, ReadinessInput } from './model.ts';

export type FenceQuestion = ReadinessInput & {
  readonly cluster: Cluster;
  readonly config: FencingConfig;
  readonly target: MemberLossFacts;
};

export function deviceObstacle(
  question: FenceQuestion,
  device: FenceDevice,
  executor: NodeName,
): Obstacle | undefined {
  const { name, sbdProblems } = question.target;
  const about = { code: 'fencing', subject: device.id };
  if (isManualFenceDevice(device)) {
    const text = `${device.id} waits for an administrator to confirm that ${name} is off`;
    return { ...about, text, fix: 'add a fence device that works unattended' };
  }
  if (isWatchdogFenceDevice(device)) return watchdogObstacle(question, device);
  const [problem] = isSbdFenceDevice(device) ? sbdProblems : [];
  if (problem !== undefined) return { ...about, text: problem, fix: null };
  const { cluster, missingFiles } = question;
  const [removed] = cluster.resources
    .flatMap(primitivesOf)
    .filter(({ xmlId }) => xmlId === device.id)
    .flatMap((resource) => missingFileObstacles(missingFiles, resource, executor));
  return (
    misassignment(question, device) ??
    distrust(question, device) ??
    recordedFailure(question, device, executor) ??
    removed ??
    queryFailure(question, device, executor)
  );
}

function watchdogObstacle(question: FenceQuestion, device: FenceDevice): Obstacle | undefined {
  const { name, watchdogWaitMs } = question.target;
  if (watchdogWaitMs === undefined) {
    const text = `the cluster cannot rely on the watchdog of ${name} to reset it`;
    const fix =
      'run crm cluster init watchdog, or check the requirements in docs/operate/watchdog.md';
    return { code: 'fencing', subject: device.id, text, fix };
  }
  const failed = distrust(question, device);
  const fix = `repair or replace the watchdog, then run crm node standby ${name}, crm fence drill ${name} --really --device ${device.id}, and crm node online ${name}`;
  return failed && { ...failed, text: `the watchdog of ${name} did not reset it in a drill`, fix };
}

function misassignment(
  { cluster, config, facts, target: { name } }: FenceQuestion,
  { id }: FenceDevice,
): Obstacle | undefined {
  if (facts.drilled?.some(({ target, device }) => target === name && device === id) === true)
    return undefined;
  const nodes = cluster.nodes.flatMap((node) => (node.kind === 'member' ? node.name : []));
  const found = misassignmentOf(findMisassignments(config, nodes), id, name);
  if (found === undefined) return undefined;
  const text = `${id} cannot confirm that ${name} is off, because of the settings of ${found.device.id}: ${found.what}`;
  return { code: 'fencing', subject: id, text, fix: found.fix };
}

function distrust(
  { facts, target: { name } }: FenceQuestion,
  { id }: FenceDevice,
): Obstacle | undefined {
  const found = facts.distrusted?.find(({ target, device }) => target === name && device === id);
  const fix = `check the cabling and the host map, then run crm fence drill ${name} --really`;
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
