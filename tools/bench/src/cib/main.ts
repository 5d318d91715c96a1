/** Entry point of `npm run bench -- cib`. Benchmarks configuration changes against Corosync, Pacemaker and crmsh. */
import { CHECK_HELP } from '../check.ts';
import { COMPARISON_OPTIONS, comparePairs } from '../runtime/comparison.ts';
import { FOR_CIB_WRITER } from '../runtime/peers.ts';
import { runTool } from '@holdfast/harness/command.js';
import { CIB_MEASURES, CIB_FIGURES } from './measures.ts';

const USAGE = `npm run bench -- cib [--check] [--only LIST] [--rounds N] [--json]

  --check      ${CHECK_HELP}
  --only LIST  a comma-separated list of measurements: writers, load, size, running
  --rounds N   the number of rounds; the median is reported (default: 3)
  --json       print a JSON object as the last line
`;

const COMPARISON = {
  measures: CIB_MEASURES,
  ofOnePair: [['load', 'size'], ['running']],
  sideBySide: ['writers'],
  figures: CIB_FIGURES,
  peers: FOR_CIB_WRITER,
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs('cib', COMPARISON, words));
