/**
 * Entry point of `npm run bench -- runtime`. Benchmarks two-node clusters with Holdfast and with Corosync/Pacemaker in
 * one run.
 */
import { runTool } from '@holdfast/harness/command.js';
import { CHECK_HELP } from '../check.ts';
import { COMPARISON_OPTIONS, comparePairs } from './comparison.ts';
import { MEASURES_OF_ONE_PAIR, MEASURES_SIDE_BY_SIDE, RUNTIME_MEASURES } from './measures.ts';
import { RUNTIME_FIGURES } from './figures.ts';

const USAGE = `npm run bench -- runtime [--check] [--only LIST] [--rounds N] [--json]

  --check      ${CHECK_HELP}
  --only LIST  a comma-separated list of measurements: standby, power, load, monitors, start
  --rounds N   the number of rounds; the median is reported (default: 3)
  --json       print a JSON object as the last line
`;

const COMPARISON = {
  measures: RUNTIME_MEASURES,
  ofOnePair: MEASURES_OF_ONE_PAIR,
  sideBySide: MEASURES_SIDE_BY_SIDE,
  figures: RUNTIME_FIGURES,
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs('runtime', COMPARISON, words));
