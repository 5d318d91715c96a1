/** Implements `crm explain readiness`, which shows what would happen if each node failed now. */
import { estimateText, readinessCauseText, unprovenStepText } from '@holdfast/crm-status';
import { type FullAnswer, namesText, secondsText } from '@holdfast/crm-status/explain';
import { hasForecastFailed, isLatentCause } from '@holdfast/findings';
import type { FailoverReadiness, NodeReadiness } from '@holdfast/ipc';

const WITHOUT_FORECAST = {
  failed: [
    'failover readiness is unknown',
    'the calculation failed: see failover-unknown in the log',
  ],
  unknown: [
    'failover readiness is unknown',
    'it is being recalculated, or this node has no membership yet',
  ],
  'not-applicable': [
    'there is nothing to fail over',
    'no resource that needs failover is running, or the cluster has only one node',
  ],
} as const;

/** If `node` is given, only the failure of that node is explained. */
export function explainReadiness(
  readiness: FailoverReadiness,
  node: string | undefined,
  nowMs: number,
): FullAnswer {
  const { state, sinceMs } = readiness;
  const common = { ways: [], sinceMs, record: [], facts: { failover: readiness } };
  if (state === 'unknown' || state === 'not-applicable') {
    const [verdict, reason] = WITHOUT_FORECAST[hasForecastFailed(readiness) ? 'failed' : state];
    return { ...common, state: verdict, reason, notes: [] };
  }
  const nodes = readiness.nodes.filter((each) => (node ?? each.node) === each.node);
  const causes = readiness.causes.filter((each) => node === undefined || each.nodes.includes(node));
  const unproven = readiness.unproven.filter(
    (each) => node === undefined || each.nodes.includes(node),
  );
  const unready = nodes.filter(({ isReady }) => !isReady);
  const [reason, ...notes] = [
    ...causes.map((cause) => readinessCauseText(cause, nowMs)),
    ...[...unready, ...nodes.filter(({ isReady }) => isReady)].map((each) =>
      outcomeText(each, causes),
    ),
    ...unproven.map((each) => `not proven: ${unprovenStepText(each)}`),
  ];
  if (reason === undefined)
    return { ...common, state: `${node} is not a member`, reason: 'it cannot fail now', notes };
  const verdict =
    unready.length === 0
      ? `the cluster is ready for the failure of ${node ?? 'any one node'}${unproven.length > 0 ? ', but this is not proven' : ''}`
      : `the cluster is NOT ready for the failure of ${namesText(unready.map((each) => each.node))}`;
  return { ...common, state: verdict, reason, notes };
}

function outcomeText(
  { node, isReady, moves, lost, estimate }: NodeReadiness,
  causes: FailoverReadiness['causes'],
): string {
  const condition = `if ${node} fails`;
  if (lost.length > 0) return `${condition}, ${namesText(lost)} would not be recovered`;
  if (!isReady) {
    const isLatent = causes.filter(({ nodes }) => nodes.includes(node)).every(isLatentCause);
    return `${condition}, the recovery ${isLatent ? 'may need an operator' : 'would not complete'}`;
  }
  if (estimate === null) return `${condition}, nothing has to move`;
  const { totalMs, detectMs, fenceMs, startMs, powerLossMs = null } = estimate;
  const loss =
    powerLossMs === null ? '' : ` after a hang, or ${estimateText(powerLossMs)} after a power loss`;
  const [resources, places] = [moves.map((each) => each.resource), moves.map((each) => each.to)];
  const steps = `detection ${secondsText(detectMs)}, fencing ${secondsText(fenceMs)}, start ${secondsText(startMs)}`;
  return `${condition}, ${namesText([...new Set(resources)])} would be recovered on ${namesText([...new Set(places)])} in about ${estimateText(totalMs)} (${steps})${loss}`;
}
