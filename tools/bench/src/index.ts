export { CHECK_HELP, runBenchmark } from './check.ts';
export { recordedRatios } from './recorded.ts';
