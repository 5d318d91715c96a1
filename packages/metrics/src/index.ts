export {
  clusterHealth,
  type HealthVerdict,
  isServiceActive,
  nodeHealth,
  resourceHealth,
} from './health.ts';
export { formatMetrics, type MetricsInput } from './metrics.ts';
export { newMetricTotals } from './totals.ts';
