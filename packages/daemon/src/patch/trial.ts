/** Judges the services on the node that has just received them, and returns them if they fail there. */
import { lengthText } from '@holdfast/base/length-text';
import type { ClusterFacts, PatchNode, PatchService } from './protocol.ts';
import { type Effects, resultOf, save, stop, type Turn, turnsWith, wait } from './turn.ts';

/** A service that does not answer at all may still be starting. */
const SILENT_START_MS = 60_000;
/** An idle cluster may still be waiting for a monitor to set a promotion score. */
const IDLE_MS = 30_000;
/** A service that is restarted again and again keeps the cluster from becoming idle. */
const BUSY_MS = 10_000;

export const NOT_SETTLED = 'the cluster has not settled';

export function serviceProblem({ services }: ClusterFacts): string | undefined {
  return services.find(({ problem }) => problem !== undefined)?.problem;
}

/** Returns the reason to doubt that all services are served and will stay where they are. */
export function unsettled(facts: ClusterFacts): string | undefined {
  return serviceProblem(facts) ?? (facts.isIdle ? undefined : NOT_SETTLED);
}

/** Returns what has failed on the node since the phase began. It waits for no recovery. */
export function findFailure(turn: Turn, node: string): string | undefined {
  const { failures, services, memory, lasts, isIdle } = turn;
  for (const [key, failure] of failures)
    if (failure.node === node && !memory.knownFailures.has(key)) return failure.text;
  const verdicts = services.flatMap((service) => {
    const { name, nodes, isPlaced, problem } = service;
    if (problem === undefined) return [];
    if (!isPlaced)
      return isIdle && lasts(`unplaced ${name}`, IDLE_MS) ? `${name} did not start on ${node}` : [];
    const limitMs = checkLimitMs(turn, service);
    return nodes.includes(node) && lasts(`failing ${name}`, limitMs)
      ? `${name} did not work on ${node} within ${lengthText(limitMs)}: ${problem}`
      : [];
  });
  return verdicts[0];
}

function checkLimitMs({ patch }: Turn, { isDefinite, checkTimeoutMs }: PatchService): number {
  return patch.job.checkTimeoutMs ?? Math.max(checkTimeoutMs, isDefinite ? 0 : SILENT_START_MS);
}

export function beginRetreat(turn: Turn, node: string, text: string): Effects {
  const turns = turnsWith(turn.patch, node, { isDone: false });
  const failure = { node, text, output: '' };
  return [
    save(turn, { phase: 'retreat', turns, failure }, `moving the services off ${node} again`),
  ];
}

/**
 * Lifts the bans first, because a service that cannot start is down until then. A patched node is then put in standby,
 * and an unpatched one only gives back what it has received. Either happens only once the other node's data is
 * current, or else the services could run nowhere.
 */
export function retreat(turn: Turn): Effects {
  const { patch, self, peer, banned } = turn;
  const [bad, good] = patch.failure?.node === self.name ? [self, peer] : [peer, self];
  if (banned === good.name) return [{ kind: 'ban', bans: [] }];
  if (!good.isPresent || good.standby !== 'off')
    return giveUp(turn, bad, `${good.name} is unavailable`);
  if (!bad.isPresent) return stop(turn, `${bad.name} has left the cluster`);
  return bad.standby === 'off' && banned === undefined
    ? evict(turn, bad)
    : awaitReturn(turn, bad, good.name);
}

function evict(turn: Turn, { name: node, dataObstacle }: PatchNode): Effects {
  const { patch, isIdle, lasts, maintenance } = turn;
  if (maintenance !== undefined) return stop(turn, maintenance);
  const isQuiet = isIdle || lasts('busy', BUSY_MS);
  if (dataObstacle !== undefined || !isQuiet) return wait(turn, dataObstacle ?? NOT_SETTLED);
  return resultOf(patch, node) === 'pending'
    ? [{ kind: 'ban', bans: patch.moved.map((each) => ({ ...each, node })) }]
    : [{ kind: 'hold', node }];
}

function awaitReturn(turn: Turn, bad: PatchNode, good: string): Effects {
  const failure = findFailure(turn, good);
  if (failure !== undefined) return giveUp(turn, bad, failure);
  const isVacated = !bad.roles.some(({ resource }) =>
    turn.patch.moved.some((each) => each.resource === resource),
  );
  const obstacle = unsettled(turn) ?? (isVacated ? undefined : NOT_SETTLED);
  if (obstacle !== undefined) return wait(turn, obstacle);
  if (!turn.lasts('returned', 1000)) return [];
  const standby = bad.standby === 'off' ? '' : `, and ${bad.name} is in standby`;
  return stop(turn, `the services run on ${good}${standby}`);
}

/** If the services work on neither node, the cluster must be free to try both. */
function giveUp(turn: Turn, bad: PatchNode, reason: string): Effects {
  const release: Effects = bad.standby === 'patch' ? [{ kind: 'release', node: bad.name }] : [];
  return [...release, ...stop(turn, `${reason}, so ${bad.name} stays online`)];
}
