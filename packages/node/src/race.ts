/** Predicts the outcome of a network partition for the current cluster state. */
import type { NodeId, NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { chooseFenceExecutorAmong, priorityFencingDelayMs } from '@holdfast/controller';
import { forecastRace, type RaceForecast, readFencingConfig } from '@holdfast/fencing';
import { wouldWinArbitration } from '@holdfast/qdevice';
import { wouldBeQuorateAfterSplit } from '@holdfast/quorum';
import type { NodeMachine } from './state.ts';

/**
 * Returns the fence race forecast. `detectMs` is the time from the partition to the new membership: the token and
 * consensus timeouts plus a small margin.
 */
export function readNodeFenceRace(
  state: NodeMachine,
  detectMs: number,
  atMs: number,
): RaceForecast {
  const { names, quorum } = state.config;
  const idsOf = (side: readonly NodeName[]): readonly NodeId[] =>
    [...names].flatMap(([id, name]) => (side.includes(name) ? [id] : []));
  const arbitrator = state.qdevice?.config;
  const { configuration } = state.controller.store;
  const forecast = forecastRace({
    nodes: [...names.values()],
    fencer: readFencingConfig(configuration),
    isFencingDisabled: !clusterOption(configuration, 'stonith-enabled'),
    detectMs,
    isQuorate: (side) => {
      const ids = idsOf(side);
      const hasVote = arbitrator !== undefined && wouldWinArbitration(arbitrator, ids);
      return wouldBeQuorateAfterSplit(quorum, ids, hasVote);
    },
    executorOf: (order, side) => chooseFenceExecutorAmong(state.controller, order, side),
    priorityDelayMs: (target, side) =>
      priorityFencingDelayMs(state.controller, target, atMs, (each) => side.includes(each)),
  });
  return arbitrator === undefined
    ? forecast
    : { ...forecast, notes: [...forecast.notes, ARBITRATOR_NOTE] };
}

const ARBITRATOR_NOTE =
  'this assumes that both sides can reach the arbitrator and have the same heuristics result; otherwise the arbitrator prefers the side with the better result';
