export { CHECK_HELP, type Findings, runBenchmark } from './check.ts';
export { recordedRatios } from './recorded.ts';
export { median } from './runtime/figures.ts';
