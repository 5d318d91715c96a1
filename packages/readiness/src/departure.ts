/** Predicts what it would cost to put members in standby, stop them or fence them now. */
import { isSameForecastCause } from '@holdfast/findings';
import type { DepartureCost } from '@holdfast/ipc';
import type { NodeLoss } from '@holdfast/scheduler';
import { readClusterStatus } from '@holdfast/status';
import { absenceObstacles, quorumObstacle } from './forecast.ts';
import type { Obstacle, ReadinessInput } from './model.ts';
import { forecastRecovery, recoveryQuestion } from './recovery.ts';

/** `nodes` must be members. */
export type Departure = Pick<NodeLoss, 'nodes' | 'action' | 'isQuorate'>;

export function forecastDeparture(
  input: ReadinessInput,
  departure: Departure,
  checkpoint: () => void = () => undefined,
): DepartureCost {
  const { cib, now, facts, suspensions = [] } = input;
  const { nodes, isQuorate } = departure;
  const [first, ...others] = nodes;
  if (first === undefined) return { losesQuorum: false, lost: [], causes: [] };
  const losesQuorum = cib.quorate && !isQuorate && nodes.length < facts.members.length;
  const quorum = losesQuorum ? quorumObstacles(input, departure) : [];
  // The CIB is not read, because it may be the cause of the suspension.
  if (suspensions.length > 0)
    return { losesQuorum, lost: [], causes: distinct([...quorum, ...suspensions]) };
  const cluster = readClusterStatus(cib, now);
  const question = recoveryQuestion(input, cluster, checkpoint);
  const { lost, obstacles } = forecastRecovery(question, {
    ...departure,
    nodes: [first, ...others],
  });
  // Without quorum or without another member, the obstacles of single services are only consequences.
  const isGeneral = losesQuorum || (nodes.length === facts.members.length && lost.length > 0);
  const causes = isGeneral ? [...quorum, ...absenceObstacles(cluster, input)] : obstacles;
  return { losesQuorum, lost, causes: distinct(causes) };
}

function quorumObstacles(input: ReadinessInput, { nodes }: Departure): readonly Obstacle[] {
  const resets = input.facts.members
    .filter(({ name, watchdogWaitMs }) => watchdogWaitMs !== undefined && !nodes.includes(name))
    .map(({ name }) => ({
      code: 'quorum',
      subject: name,
      text: `without quorum, ${name} may be reset by its watchdog`,
      fix: null,
    }));
  return [quorumObstacle(input, nodes.join(', ')), ...resets];
}

function distinct(obstacles: readonly Obstacle[]): DepartureCost['causes'] {
  return obstacles
    .filter((each, index) => obstacles.findIndex((one) => isSameForecastCause(one, each)) === index)
    .map(({ code, subject, text, fix }) => ({ code, subject, text, fix }));
}
