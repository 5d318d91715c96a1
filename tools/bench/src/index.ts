export { CHECK_HELP, runBenchmark } from './check.ts';
export { recordedRatios } from './recorded.ts';
export { median } from './runtime/figures.ts';
