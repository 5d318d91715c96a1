/**
 * Implements `crm explain fence`, which shows why a node is fenced, by which member and device, and why fencing is
 * failing or waiting.
 */
import { maintenanceRefusal } from '@holdfast/fencing';
import type { FenceRecord, FencingStatus } from '@holdfast/ipc';
import { type ClusterNode, hotStandbys, topAncestorOf } from '@holdfast/status';
import { borrowerOf } from '../problem-detection.ts';
import { fenceHistoryLine } from '../fence-line.ts';
import {
  type Answer,
  type FullAnswer,
  namesText,
  secondsText,
  wayOut,
  type WayOut,
} from './explanation.ts';
import { type ClusterFacts, lostSinceMs, powerCutsOf } from './facts.ts';
import { causeText, explainPastFence, failuresBefore, fenceReasonOf } from './past-fence.ts';

type FenceAttempts = NonNullable<FencingStatus['targets'][number]['attempts']>;

/**
 * Explains the fencing of `name`. If no name is given, picks a node that still needs fencing, or else the most
 * recently fenced one. `untilMs` restricts the explanation to operations started before that time.
 */
export function explainFence(
  facts: ClusterFacts,
  name: string | undefined,
  untilMs?: number,
): FullAnswer {
  const fences = facts.fences.filter(
    ({ target, action, startedAtMs }) =>
      (name ?? target) === target && action !== 'on' && startedAtMs < (untilMs ?? Infinity),
  );
  const open =
    untilMs === undefined
      ? nodesToFence(facts).filter((node) => (name ?? node.name) === node.name)
      : [];
  const [first, ...others] = open;
  const last = fences.at(-1);
  const answer =
    first === undefined
      ? last === undefined
        ? explainNoFence(facts, name)
        : explainPastFence(facts, last)
      : explainOpenFence(facts, first);
  const more =
    others.length === 0 ? [] : [`also to be fenced: ${namesText(others.map((node) => node.name))}`];
  const target = first?.name ?? last?.target ?? name ?? null;
  return {
    ...answer,
    notes: [...answer.notes, ...more, ...fencingAdditions(facts.fencing, name)],
    record: fences.map(fenceHistoryLine),
    facts: {
      node: target,
      fences,
      fencing: facts.fencing.targets.find(({ node }) => node === target) ?? null,
    },
  };
}

/** Returns what the cluster has added to the fencing of a node, to the levels of a device, or anywhere. */
export function fencingAdditions({ targets }: FencingStatus, subject?: string): readonly string[] {
  const texts = targets
    .filter(
      ({ node, levels }) => subject === undefined || [node, ...levels.flat()].includes(subject),
    )
    .flatMap(({ additions = [] }) => additions);
  return [...new Set(texts)];
}

/** Returns the nodes that must be confirmed off before their resources can be started elsewhere. */
export function nodesToFence({ found, fences }: ClusterFacts): readonly ClusterNode[] {
  const isPending = (name: string): boolean =>
    fences.some(
      ({ target, state, action }) => target === name && state === 'pending' && action !== 'on',
    );
  return found.nodes.filter(({ name, isUnclean }) => isUnclean || isPending(name));
}

export function explainOpenFence(facts: ClusterFacts, node: ClusterNode): Answer {
  const { name } = node;
  const pending = powerCutsOf(facts, name).findLast(({ state }) => state === 'pending');
  const held = waitingResources(facts, node);
  const cause =
    fenceReasonOf(pending) ??
    facts.ledger()?.explainNode(name)?.fence?.why ??
    node.fenceCause?.reason;
  const obstacle = explainObstacle(facts, node, pending);
  return {
    ...obstacle,
    state: `${name} is not confirmed off${held.length === 0 ? '' : `, so ${namesText(held)} cannot be recovered`}`,
    notes: [`it must be fenced because ${causeText(cause)}`, ...obstacle.notes],
    sinceMs: lostSinceMs(facts, name) ?? firstTryMs(facts, name),
  };
}

/** Clients need neither a borrowed address nor the lost instance behind it. */
function waitingResources({ cluster, found }: ClusterFacts, node: ClusterNode): readonly string[] {
  const served = hotStandbys(found).flatMap(({ clone, addresses }) =>
    addresses.some(({ xmlId }) => borrowerOf(cluster, xmlId) !== undefined) ? clone : [],
  );
  return node.running
    .filter((each) => each.agent?.class !== 'stonith' && !served.includes(topAncestorOf(each)))
    .filter(({ xmlId }) => borrowerOf(cluster, xmlId) === undefined)
    .map(({ id }) => id);
}

function explainObstacle(
  facts: ClusterFacts,
  node: ClusterNode,
  pending: FenceRecord | undefined,
): Obstacle {
  const attempts = facts.fencing.targets.find((each) => each.node === node.name)?.attempts ?? null;
  if (attempts?.reason === maintenanceRefusal(node.name)) return explainMaintenance(node);
  if (attempts !== null) return explainFailures(facts, node, attempts);
  return pending === undefined ? explainNotBegun(facts, node) : explainPending(facts, pending);
}

/**
 * Returns the start time of the first attempt in the current series of unsuccessful fencing operations, or null if
 * there is none.
 */
function firstTryMs(facts: ClusterFacts, name: string): number | null {
  const fences = powerCutsOf(facts, name);
  const last = fences.at(-1);
  if (last?.state !== 'pending' && last?.state !== 'failed') return null;
  return (failuresBefore(fences, last)[0] ?? last).startedAtMs;
}

type Obstacle = Pick<Answer, 'reason' | 'notes' | 'ways'>;

function explainPending(facts: ClusterFacts, fence: FenceRecord): Obstacle {
  const { origin, action, progress, startedAtMs, tried } = fence;
  const nowMs = facts.now.getTime();
  const untilMs = progress?.untilMs ?? null;
  const limit = untilMs === null ? '' : `, with at most ${secondsText(untilMs - nowMs)} remaining`;
  const step = progress === null ? '' : `: ${progress.words}${limit}`;
  return {
    reason: `${origin} has been fencing it (${action}) for ${secondsText(nowMs - startedAtMs)}${step}`,
    notes: tried.length === 0 ? [] : [`earlier attempts by ${namesText(tried)} failed`],
    ways: [wayOut({ first: 'wait for fencing to finish' }), ...confirmWays(facts, fence.target)],
  };
}

function explainMaintenance({ name }: ClusterNode): Obstacle {
  return {
    reason: 'it was stopped for maintenance, so its power is not cut',
    notes: [],
    ways: [
      wayOut({ first: `finish the work on ${name}`, command: `crm cluster start ${name}` }),
      wayOut({
        first: `make sure that ${name} runs no resources`,
        command: `crm fence confirm ${name}`,
      }),
    ],
  };
}

function explainFailures(
  facts: ClusterFacts,
  node: ClusterNode,
  { failures, reason, nextAtMs }: FenceAttempts,
): Obstacle {
  const { name } = node;
  const last = powerCutsOf(facts, name).findLast(({ state }) => state === 'failed');
  const by = last === undefined ? '' : ` by ${namesText([...last.tried, last.origin])}`;
  const devices = devicesOf(facts, name);
  // Failed operator requests are not counted, so the last counted failure is not necessarily the most recent one.
  const counted = powerCutsOf(facts, name).findLast(({ detail }) => detail === reason);
  const device = devices.find((id) => id === counted?.lastDevice) ?? devices[0];
  const isGivenUp =
    nextAtMs === null && powerCutsOf(facts, name).every(({ state }) => state !== 'pending');
  const repair =
    device === undefined
      ? addDeviceWay(name)
      : wayOut({
          first: `repair the device, or correct its parameters (crm configure show ${device})`,
          command: `crm resource cleanup ${device}`,
        });
  return {
    reason: `fencing${by} failed ${failures === 1 ? 'once' : `${failures} times`}: ${reason}`,
    notes: [
      isGivenUp
        ? 'the cluster has stopped retrying and will not try again until its state changes'
        : 'the cluster is still retrying',
    ],
    ways: [repair, ...confirmWays(facts, name)],
  };
}

/** Explains why fencing has not been requested yet. */
function explainNotBegun(facts: ClusterFacts, { name }: ClusterNode): Obstacle {
  const confirm = confirmWays(facts, name);
  if (facts.ledger()?.explainNode(name)?.fence !== undefined) {
    const ways = [wayOut({ first: 'wait for fencing to finish' }), ...confirm];
    return { reason: 'fencing is scheduled and about to start', notes: [], ways };
  }
  if (!facts.found.options.isFencing) {
    const ways = [wayOut({ command: 'crm configure property stonith-enabled=true' }), ...confirm];
    return { reason: 'it cannot be fenced: stonith-enabled=false', notes: [], ways };
  }
  if (!facts.cluster.quorum.quorate) {
    const ways = [wayOut({ purpose: 'regain quorum; to see how', command: 'crm explain quorum' })];
    return { reason: 'it cannot be fenced: this partition has no quorum', notes: [], ways };
  }
  return {
    reason: 'it cannot be fenced: no fence device is configured for it',
    notes: [],
    ways: [...confirm, addDeviceWay(name)],
  };
}

/** Suggests manual confirmation, except for a current member, which cannot be confirmed off. */
function confirmWays({ cluster }: ClusterFacts, name: string): readonly WayOut[] {
  if (cluster.ring.members.includes(name)) return [];
  return [wayOut({ first: `make sure that ${name} is off`, command: `crm fence confirm ${name}` })];
}

function addDeviceWay(name: string): WayOut {
  return wayOut({
    first: `configure a fence device for ${name} (crm ra list stonith lists the agents)`,
  });
}

function devicesOf({ fencing }: ClusterFacts, name: string): readonly string[] {
  return fencing.targets.find(({ node }) => node === name)?.levels.flat() ?? [];
}

function explainNoFence(facts: ClusterFacts, name: string | undefined): Answer {
  const { found, fencing } = facts;
  const answer = {
    state: `no fencing${name === undefined ? '' : ` of ${name}`} has been recorded`,
    notes: [],
    sinceMs: null,
  };
  if (!found.options.isFencing) {
    const way = wayOut({
      first: 'configure a fence device for each node',
      command: 'crm configure property stonith-enabled=true',
    });
    return { ...answer, reason: 'fencing is disabled: stonith-enabled=false', ways: [way] };
  }
  const targets = fencing.targets.filter(({ node }) => (name ?? node) === node);
  const bare = targets.filter(({ levels }) => levels.length === 0).map(({ node }) => node);
  const notes = bare.length === 0 ? [] : [`no fence device is configured for ${namesText(bare)}`];
  return {
    ...answer,
    reason: `${name ?? 'no node'} ${name === undefined ? 'needs to be' : 'does not need to be'} fenced`,
    notes,
    ways: [],
  };
}
