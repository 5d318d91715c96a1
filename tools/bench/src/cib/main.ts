/** Entry point of `npm run bench -- cib`. Benchmarks configuration changes against Corosync, Pacemaker and crmsh. */
import { COMPARISON_OPTIONS, comparePairs } from '../runtime/comparison.ts';
import { runTool } from '@holdfast/harness/command.js';
import { CIB_MEASURES, CIB_PROMISES } from './measures.ts';

const USAGE = `npm run bench -- cib [--check] [--only LIST] [--rounds N] [--json]

  --check      exit code 1 where a promise is not held
  --only LIST  of writers, load, size (of the configuration), running (1000 resources), with commas
  --rounds N   rounds, of which the median counts (default 3)
  --json       one JSON object as the last line
`;

const COMPARISON = {
  measures: CIB_MEASURES,
  ofOnePair: [['load', 'size'], ['running']],
  sideBySide: ['writers'],
  promises: CIB_PROMISES,
  peers: {
    gcc: '/usr/bin/gcc',
    'pkg-config': '/usr/bin/pkg-config',
    'pacemaker-dev': '/usr/include/pacemaker/crm/cib.h',
  },
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs(COMPARISON, words));
