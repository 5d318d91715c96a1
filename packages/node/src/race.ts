/** Predicts the outcome of a network partition for the current cluster state. */
import type { NodeId, NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { chooseFenceExecutorAmong, priorityFencingDelayMs } from '@holdfast/controller';
import { forecastRace, type RaceForecast, readFencingConfig } from '@holdfast/fencing';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import { type QuorumConfig, votesNeeded } from '@holdfast/quorum';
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
    isQuorate: (side) =>
      arbitrator === undefined
        ? isQuorate(quorum, idsOf(side))
        : isQuorateWithArbitrator(quorum, arbitrator, idsOf(side)),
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

function votesOf(config: QuorumConfig, ids: Iterable<NodeId>): number {
  return [...ids].reduce((sum, id) => sum + (config.votes.get(id) ?? 0), 0);
}

/**
 * Returns true if `side` would be quorate with an arbitrator. The arbitrator votes for the larger side or, in an even
 * split, for the side with the tie-breaker node.
 */
function isQuorateWithArbitrator(
  config: QuorumConfig,
  { nodes, tieBreaker }: QdeviceClientConfig,
  side: readonly NodeId[],
): boolean {
  const deviceVotes = config.device?.votes ?? 0;
  const end = tieBreaker.mode === 'highest' ? Math.max(...nodes) : Math.min(...nodes);
  const chosen = tieBreaker.mode === 'node' ? tieBreaker.nodeId : end;
  const lead = 2 * side.length - nodes.length;
  const hasVote = lead > 0 || (lead === 0 && side.some((id) => id === chosen));
  const total = votesOf(config, side) + (hasVote ? deviceVotes : 0);
  const expected = Math.max(config.expectedVotes, votesOf(config, nodes) + deviceVotes);
  return total >= votesNeeded(config, expected, total);
}

/**
 * Returns true if `side` would be quorate immediately after a partition, assuming that all nodes were members before.
 */
function isQuorate(config: QuorumConfig, side: readonly NodeId[]): boolean {
  const total = votesOf(config, side);
  if (config.twoNode) return total > 0;
  if (total >= votesNeeded(config, config.expectedVotes, total)) return true;
  const breaker = config.autoTieBreaker;
  if (breaker === undefined || total * 2 !== config.expectedVotes) return false;
  const all = [...config.votes.keys()].sort((x, y) => x - y);
  const chosen =
    breaker.kind === 'lowest'
      ? all[0]
      : breaker.kind === 'highest'
        ? all.at(-1)
        : breaker.nodes.find((id) => all.includes(id));
  return chosen !== undefined && side.includes(chosen);
}
