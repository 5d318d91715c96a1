/** Entry point of `npm run bench -- cib`. Benchmarks configuration changes against Corosync, Pacemaker and crmsh. */
import { COMPARISON_OPTIONS, comparePairs } from '../runtime/comparison.ts';
import { runTool } from '@holdfast/harness/command.js';
import { CIB_MEASURES, CIB_TARGETS } from './measures.ts';

const USAGE = `npm run bench -- cib [--check] [--only LIST] [--rounds N] [--json]

  --check      exit with 1 if a target is missed
  --only LIST  a comma-separated list of measurements: writers, load, size, running
  --rounds N   the number of rounds; the median is reported (default: 3)
  --json       print a JSON object as the last line
`;

const COMPARISON = {
  measures: CIB_MEASURES,
  ofOnePair: [['load', 'size'], ['running']],
  sideBySide: ['writers'],
  targets: CIB_TARGETS,
  peers: {
    gcc: '/usr/bin/gcc',
    'pkg-config': '/usr/bin/pkg-config',
    'pacemaker-dev': '/usr/include/pacemaker/crm/cib.h',
  },
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs(COMPARISON, words));
