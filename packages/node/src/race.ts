/** Predicts the outcome of a network partition for the current cluster state. */
import { formatDuration, milliseconds, type NodeId, type NodeName } from '@holdfast/base';
import { clusterOption, isHotStandbyOnly } from '@holdfast/cib';
import {
  chooseFenceExecutorAmong,
  raceDelayMs,
  raceDelaysAgainst,
  whyMemberYields,
} from '@holdfast/controller';
import {
  deriveSafeFenceDelay,
  type SafeFenceDelay,
  forecastRace,
  type RaceForecast,
  readFencingConfig,
} from '@holdfast/fencing';
import { waiverRaceNotes } from '@holdfast/power-monitor';
import { canYieldVote, wouldWinArbitration } from '@holdfast/qdevice';
import { wouldBeQuorateAfterSplit } from '@holdfast/quorum';
import { drilledPaths } from './distrusted-paths.ts';
import { impliedDelayTexts } from './implied-fencing.ts';
import type { NodeMachine } from './state.ts';
import { voteOrder } from './vote-order.ts';
import { fenceYieldOf, yieldObstacleText } from './yielding.ts';

/** The time that a device needs for a status query about a target. */
export type FenceQueryTime = {
  readonly target: string;
  readonly device: string;
  readonly tookMs: number;
};

/**
 * Returns the fence race forecast. `detectMs` is the time from the partition to the new membership: the token and
 * consensus timeouts plus a small margin.
 */
export function readNodeFenceRace(
  state: NodeMachine,
  detectMs: number,
  atMs: number,
  queries: readonly FenceQueryTime[] = [],
): RaceForecast & { readonly delay?: SafeFenceDelay } {
  const { configuration } = state.controller.store;
  const skipsDelays = voteOrder(state) === 'first';
  const nodes = [...state.config.names.values()];
  const reasons = new Map(
    nodes.flatMap((name) => {
      const reason = whyMemberYields(state.controller, name, atMs);
      return reason === undefined ? [] : [[name, reason] as const];
    }),
  );
  const yieldMs = ([name]: readonly NodeName[]): number =>
    name !== undefined && reasons.has(name) ? fenceYieldOf(state, name).yieldMs : 0;
  const forecast = forecastRace({
    nodes,
    fencer: readFencingConfig(configuration),
    isFencingDisabled: !clusterOption(configuration, 'stonith-enabled'),
    isHotStandbyOnly: isHotStandbyOnly(configuration),
    skipsDelays,
    detectMs,
    isQuorate: (side) => wouldFence(state, side, [...reasons.keys()]),
    executorOf: (order, side) => chooseFenceExecutorAmong(state.controller, order, side),
    yieldMs,
    priorityDelayMs: (target, side) =>
      raceDelayMs(state.controller, target, atMs, (each) => side.includes(each)),
  });
  const delay = readNodeFenceDelay(state, detectMs, queries);
  const notes = [
    ...forecast.notes,
    ...new Set(nodes.flatMap((name) => impliedDelayTexts(state.controller, name))),
    ...(state.qdevice === undefined ? waiverRaceNotes(state.power) : [ARBITRATOR_NOTE]),
    ...(skipsDelays ? [SKIP_NOTE] : []),
    ...[...reasons].flatMap(([name, reason]) => {
      const survives = forecast.cuts.some(({ survivors }) => survivors.includes(name));
      return yieldEffects(state, name, survives).map((effect) => `${name} ${reason}, ${effect}`);
    }),
  ];
  return { ...forecast, notes, ...(delay && { delay }) };
}

function yieldEffects(state: NodeMachine, name: NodeName, survives: boolean): readonly string[] {
  const { qdevice } = state;
  const plan = fenceYieldOf(state, name);
  if (plan.yieldMs > 0)
    return [`so it waits ${formatDuration(milliseconds(plan.yieldMs))} longer before it fences`];
  if (plan.missingMs > 0) return survives ? [`but ${yieldObstacleText(plan)}`] : [];
  if (qdevice !== undefined && canYieldVote(qdevice.config))
    return ['so it reports failed heuristics to the arbitrator in a split'];
  return [];
}

function wouldFence(
  { config, qdevice, controller }: NodeMachine,
  side: readonly NodeName[],
  yielding: readonly NodeName[] = [],
): boolean {
  if (clusterOption(controller.store.configuration, 'no-quorum-policy') === 'ignore') return true;
  const idsOf = (names: readonly NodeName[]): readonly NodeId[] =>
    [...config.names].flatMap(([id, name]) => (names.includes(name) ? [id] : []));
  const ids = idsOf(side);
  const hasVote =
    qdevice !== undefined && wouldWinArbitration(qdevice.config, ids, idsOf(yielding));
  return wouldBeQuorateAfterSplit(config.quorum, ids, hasVote);
}

/** Returns the shortest safe delay, or undefined unless the cluster consists of two nodes that would fence each other. */
export function readNodeFenceDelay(
  state: NodeMachine,
  detectMs: number,
  queries: readonly FenceQueryTime[] = [],
): SafeFenceDelay | undefined {
  const {
    store: { configuration },
    replica,
  } = state.controller;
  const [one, two, third] = state.config.names.values();
  if (one === undefined || two === undefined || third !== undefined) return undefined;
  if (!clusterOption(configuration, 'stonith-enabled')) return undefined;
  if (!wouldFence(state, [one]) || !wouldFence(state, [two])) return undefined;
  const fencer = readFencingConfig(configuration);
  const drilled = drilledPaths(state).filter(
    ({ target, executor }) => executor === (target === one ? two : one),
  );
  const times = [...queries, ...drilled.filter(({ kind }) => kind === 'asked')];
  const priorityDelayMs = clusterOption(configuration, 'priority-fencing-delay');
  return deriveSafeFenceDelay({
    nodes: [one, two],
    fencer,
    detectMs,
    priorityDelayMs,
    addedMs: (target) => {
      const { addedMs, priorityMs } = raceDelaysAgainst(state.controller, target);
      return addedMs + priorityMs - priorityDelayMs;
    },
    drilledMs: (target, device) =>
      drilled.find((each) => each.target === target && each.device === device)?.drilledMs,
    queriedMs: (target, device) =>
      times
        .filter((each) => each.target === target && each.device === device)
        .reduce((slowest, { tookMs }) => Math.max(slowest, Math.ceil(tookMs)), 0),
    wasDrilled: (target) =>
      replica.proofs.some((each) => each.target === target && each.drilledMs !== undefined),
  });
}

const SKIP_NOTE =
  "the first node to get the arbitrator's vote skips the fencing delay; keep one configured, because the other node waits for it if the vote changes sides";

const ARBITRATOR_NOTE =
  'this assumes that both sides can reach the arbitrator and have the same heuristics result; otherwise the arbitrator prefers the side with the better result';
