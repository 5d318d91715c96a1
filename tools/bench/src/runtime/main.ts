/**
 * Entry point of `npm run bench -- runtime`. Benchmarks two-node clusters with Holdfast and with Corosync/Pacemaker in
 * one run.
 */
import { runTool } from '@holdfast/harness/command.js';
import { COMPARISON_OPTIONS, comparePairs } from './comparison.ts';
import { MEASURES_OF_ONE_PAIR, MEASURES_SIDE_BY_SIDE, RUNTIME_MEASURES } from './measures.ts';
import { RUNTIME_PROMISES } from './targets.ts';

const USAGE = `npm run bench -- runtime [--check] [--only LIST] [--rounds N] [--json]

  --check      exit code 1 where a promise is not held
  --only LIST  of standby, power (cuts), load (of 100 resources), monitors, start (of 500), with commas
  --rounds N   rounds, of which the median counts (default 3)
  --json       one JSON object as the last line
`;

const COMPARISON = {
  measures: RUNTIME_MEASURES,
  ofOnePair: MEASURES_OF_ONE_PAIR,
  sideBySide: MEASURES_SIDE_BY_SIDE,
  promises: RUNTIME_PROMISES,
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs(COMPARISON, words));
