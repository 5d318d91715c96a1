/**
 * The decisions of a patch (`docs/internals/decisions/0049-patching.md`). Each node runs its own turn, and watches the
 * other's. A step derives its effects from the stored state and the facts, so a daemon can continue at any point.
 */
import { listOf } from '@holdfast/base';
import { lengthText } from '@holdfast/base/length-text';
import type { PatchState } from '@holdfast/ipc';
import { measureOutages, newOutageMeter } from './outages.ts';
import type { ClusterFacts, PatchFacts } from './protocol.ts';
import { nextStage } from './stages.ts';
import { afterCommand, awaitDeparture, awaitStandby, BUSY, rescue, runCommand } from './standby.ts';
import { beginRetreat, findFailure, retreat, unsettled } from './trial.ts';
import { type Effects, type PatchMemory, save, stop, type Turn, turnsWith, wait } from './turn.ts';

/** A program may exit shortly after it has passed its check. */
const TRIAL_MS = 5000;
/** The preflight has been repeated by then. */
const PREFLIGHT_MS = 60_000;
/** A fenced peer usually returns within this time, and it has the current data. */
const ABANDONED_MS = 120_000;
const UNSHARED_MS = 300_000;

export function newPatchMemory(): PatchMemory {
  return {
    ...{ key: '', enteredAt: 0, reportedAt: 0, knownFailures: new Set(), conditions: new Map() },
    meter: newOutageMeter(),
  };
}

export function stepPatch(
  memory: PatchMemory,
  { patch, facts }: { readonly patch: PatchState; readonly facts: PatchFacts },
  now: number,
): Effects {
  const key = [patch.id, patch.attempt, patch.node, patch.phase].join(' ');
  if (key !== memory.key) {
    const knownFailures = new Set(facts.failures.keys());
    const conditions = new Map();
    Object.assign(memory, { key, enteredAt: now, reportedAt: now, knownFailures, conditions });
    memory.meter.continued.clear();
  }
  if (patch.node === facts.self.name && MOVING.includes(patch.phase))
    measureOutages(memory.meter, facts.services, now);
  else memory.meter.served.clear();
  const [earlier, conditions] = [memory.conditions, new Map<string, number>()];
  memory.conditions = conditions;
  const lasts = (condition: string, ms: number): boolean => {
    const since = earlier.get(condition) ?? now;
    conditions.set(condition, since);
    return now - since >= ms;
  };
  return decide({ ...facts, patch, memory, now, lasts });
}

/** The phases in which services may move, and are therefore observed closely. */
export const MOVING: readonly PatchState['phase'][] = [
  'ready',
  'move',
  'standby',
  'return',
  'retreat',
];

const PHASES: Readonly<Record<PatchState['phase'], (turn: Turn) => Effects>> = {
  resume,
  ready: awaitReadiness,
  move,
  standby: awaitStandby,
  command: runCommand,
  patched: afterCommand,
  reboot: awaitDeparture,
  restart: awaitDeparture,
  return: returnToService,
  retreat,
  stopped: () => [],
  done: () => [],
};

function decide(turn: Turn): Effects {
  const { patch, self, peer, isShared, lasts } = turn;
  const abandonment = isShared ? findAbandonment(turn) : undefined;
  if (abandonment !== undefined) return rescue(turn, abandonment);
  if (patch.phase === 'stopped') return [];
  if (!isShared)
    return lasts('unshared', UNSHARED_MS)
      ? stop(turn, `the daemon of ${peer.name} does not accept the record of the patch`)
      : [];
  return patch.node === self.name ? PHASES[patch.phase](turn) : watchPeer(turn);
}

/** Once a node is patched, its packages may have changed files that the other node has yet to receive. */
export function readinessObstacle(facts: ClusterFacts, isMixed: boolean): string | undefined {
  const obstacle = facts.obstacles.find(({ code }) => !isMixed || code !== 'files-differ');
  const { self, peer, maintenance } = facts;
  if (!peer.isPresent) return `${peer.name} is not online`;
  const held = [self, peer].find(({ standby }) => standby !== 'off')?.name;
  if (held !== undefined) return `${held} is in standby; to end that, run crm node online ${held}`;
  return maintenance ?? obstacle?.text ?? unsettled(facts);
}

function isMixed({ patch: { turns, attempt } }: Turn): boolean {
  return attempt > 1 || turns.some(({ result }) => result !== 'pending');
}

/** The user has agreed that the patch takes over the standby in which it has stopped. */
function resume(turn: Turn): Effects {
  const { name: node, standby } = turn.self;
  return standby === 'off'
    ? [save(turn, { phase: 'ready' })]
    : [{ kind: 'hold', node }, save(turn, { phase: 'standby' }, `${node} is still in standby`)];
}

function awaitReadiness(turn: Turn): Effects {
  const { self, peer, host, lasts } = turn;
  const obstacle = readinessObstacle(turn, isMixed(turn)) ?? (host.isBusy ? BUSY : undefined);
  if (obstacle !== undefined) return wait(turn, obstacle);
  if (!lasts('ready', 1000)) return [];
  const names = turn.services.filter(({ nodes }) => nodes.every((each) => each === self.name));
  const message =
    names.length === 0
      ? undefined
      : `moving ${listOf(names.map(({ name }) => name))} to ${peer.name}`;
  const { services: known } = turn.patch;
  const services = turn.services.map(
    ({ name }) => known.find((each) => each.name === name) ?? { name, outagesMs: [] },
  );
  return [
    save(
      { ...turn, patch: { ...turn.patch, services } },
      { phase: 'move', moved: nextStage(turn, []) },
      message,
    ),
  ];
}

/** Bans move the services while this node's replicas keep running, so that the services can return at once. */
function move(turn: Turn): Effects {
  const { patch, self, peer, lasts } = turn;
  const standby = (): Effects => [save(turn, { phase: 'standby' }, `${self.name} is in standby`)];
  if (self.standby === 'patch') return standby();
  const intervention = findIntervention(turn);
  if (intervention !== undefined) return stop(turn, intervention);
  const { moved } = patch;
  if (moved.length > 0 && turn.banned === undefined) return ban(turn, moved);
  const failure = moved.length > 0 ? findFailure(turn, peer.name) : undefined;
  if (failure !== undefined) return beginRetreat(turn, peer.name, failure);
  const left = self.roles.find(({ resource }) => moved.some((each) => each.resource === resource));
  const obstacle = left === undefined ? unsettled(turn) : `${left.resource} has not moved yet`;
  if (obstacle !== undefined) return wait(turn, obstacle);
  if (!lasts(`served ${moved.length}`, moved.length > 0 ? TRIAL_MS : 0)) return [];
  const next = [...moved, ...nextStage(turn, moved)];
  return next.length > moved.length
    ? ban(turn, next, save(turn, { moved: next }))
    : [{ kind: 'hold', node: self.name }, ...standby()];
}

/**
 * The data may have fallen behind since the failover was found ready. A new stage is saved after its bans, because the
 * next step would otherwise wait for a move that nothing causes.
 */
function ban(turn: Turn, moved: PatchState['moved'], ...afterwards: Effects): Effects {
  const { name: node, roles, dataObstacle } = turn.self;
  if (roles.length > 0 && dataObstacle !== undefined) return wait(turn, dataObstacle);
  return [{ kind: 'ban', bans: moved.map((each) => ({ ...each, node })) }, ...afterwards];
}

function findIntervention({ self, peer, maintenance }: Turn): string | undefined {
  if (!peer.isPresent) return `${peer.name} was lost`;
  const held = [self, peer].find(({ standby }) => standby !== 'off');
  return held === undefined ? maintenance : `an administrator has put ${held.name} in standby`;
}

function returnToService(turn: Turn): Effects {
  const { self, peer, host, maintenance } = turn;
  const { name: node, standby } = self;
  if (standby === 'administrator') return stop(turn, `an administrator has put ${node} in standby`);
  if (standby === 'patch') {
    const obstacle = host.isBusy ? BUSY : maintenance;
    return obstacle === undefined
      ? [{ kind: 'examine' }, { kind: 'release', node }]
      : wait(turn, obstacle);
  }
  return peer.isPresent ? awaitCurrentData(turn) : stop(turn, `${peer.name} was lost`);
}

/** Replicas start on the patched node, and services that prefer it return, so this is a trial too. */
function awaitCurrentData(turn: Turn): Effects {
  const { self, lasts, obstacles } = turn;
  const { name: node } = self;
  const preflight = obstacles.find(({ code }) => code === 'preflight');
  const failure =
    findFailure(turn, node) ??
    (preflight !== undefined && lasts('preflight', PREFLIGHT_MS) ? preflight.text : undefined);
  if (failure !== undefined) return beginRetreat(turn, node, failure);
  const obstacle = readinessObstacle(turn, true);
  if (obstacle !== undefined) return wait(turn, obstacle);
  return lasts('ready', TRIAL_MS) ? [handOver(turn)] : [];
}

function handOver(turn: Turn): Effects[number] {
  const { patch, self } = turn;
  const turns = turnsWith(patch, self.name, { isDone: true });
  const next = turns.find(({ isDone }) => !isDone);
  const change =
    next === undefined
      ? ({ phase: 'done', job: { ...patch.job, line: null } } as const)
      : ({ phase: 'ready', node: next.node } as const);
  return save(turn, { ...change, turns, moved: [] }, `${self.name} is online, and ready`);
}

/** Acts only while the node whose turn it is cannot. No command runs on this node then. */
function watchPeer(turn: Turn): Effects {
  const { patch, self, peer, banned, lasts } = turn;
  if (peer.isPresent) return [];
  if (banned !== undefined) return [{ kind: 'ban', bans: [] }];
  if (self.standby === 'patch') return rescue(turn, `${peer.name} was lost`);
  const { waitTimeoutMs } = patch.job;
  return lasts('absent', waitTimeoutMs)
    ? stop(turn, `${peer.name} has not rejoined within ${lengthText(waitTimeoutMs)}`)
    : [];
}

/**
 * Returns the reason to end the standby whatever state the command has left. A single server would also try to run its
 * services during an update, or after a failed one.
 */
function findAbandonment({ patch, self, peer, services, lasts }: Turn): string | undefined {
  if (self.standby !== 'patch') return undefined;
  const length = lengthText(ABANDONED_MS);
  if (!peer.isPresent)
    return lasts('abandoned', ABANDONED_MS) ? `${peer.name} was absent for ${length}` : undefined;
  if (patch.phase !== 'stopped' || peer.standby !== 'off') return undefined;
  const down = services.find(
    ({ name, isPlaced }) => !isPlaced && lasts(`down ${name}`, ABANDONED_MS),
  );
  return down && `${down.name} did not run on ${peer.name} for ${length}`;
}
