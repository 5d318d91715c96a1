/**
 * Entry point of `npm run bench -- runtime`. Benchmarks two-node clusters with Holdfast and with Corosync/Pacemaker in
 * one run.
 */
import { runTool } from '@holdfast/harness/command.js';
import { COMPARISON_OPTIONS, comparePairs } from './comparison.ts';
import { MEASURES_OF_ONE_PAIR, MEASURES_SIDE_BY_SIDE, RUNTIME_MEASURES } from './measures.ts';
import { RUNTIME_TARGETS } from './targets.ts';

const USAGE = `npm run bench -- runtime [--check] [--only LIST] [--rounds N] [--json]

  --check      exit with 1 if a target is missed
  --only LIST  a comma-separated list of measurements: standby, power, load, monitors, start
  --rounds N   the number of rounds; the median is reported (default: 3)
  --json       print a JSON object as the last line
`;

const COMPARISON = {
  measures: RUNTIME_MEASURES,
  ofOnePair: MEASURES_OF_ONE_PAIR,
  sideBySide: MEASURES_SIDE_BY_SIDE,
  targets: RUNTIME_TARGETS,
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs(COMPARISON, words));
