/**
 * Entry point of `npm run fuzz -- explain`. For every line of an explanation that names an input element, changes
 * exactly that element and schedules the cluster again. The outcome or the score must then differ as the line claims.
 */
import { formatXml } from '@holdfast/cib';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { checkRecordedTrees } from '../fuzz-run.ts';
import { tighten } from '../tree.ts';
import { checkCluster, clusterOf, type JudgedAnswer, recordedClusters } from './check.ts';
import { Report } from './report.ts';

const USAGE = `npm run fuzz -- explain [options]

  --resources N  the number of resources to explain, in recorded and mutated clusters (default: 500)
  --seed S       the seed of the first cluster (default: 1)
  --only S,S     check only the clusters with these seeds
  --show         print every explanation, with the result for each line
  --xml          print the cluster of --seed, for crm simulate --xml-file

The exit code is 1 if a line is false or not recognized, more than 10% are only conditionally true,
an explanation exceeds twelve lines, or more than 10% exceed six.
`;
const KINDS = {
  '--resources': COUNT,
  '--seed': SEED,
  '--only': 'text',
  '--show': 'flag',
  '--xml': 'flag',
} as const;

function show({ seed, subject, texts, lines }: JudgedAnswer): void {
  const marked = texts
    .join('')
    .trimEnd()
    .split('\n')
    .map((text) => {
      const noted = lines.find(
        ({ line, verdict }) => line === text && !/^true(, without.*)?$/.test(verdict),
      );
      return noted === undefined ? text : `${text}  <== ${noted.verdict}`;
    });
  process.stdout.write(`# seed ${seed}, ${subject}\n${marked.join('\n')}\n`);
}

await runTool(USAGE, KINDS, (words) => {
  if (!checkRecordedTrees()) return false;
  const clusters = recordedClusters();
  const first = words.number('--seed') ?? 1;
  if (words.has('--xml')) {
    process.stdout.write(formatXml(tighten(clusterOf(clusters, first))));
    return true;
  }
  const only = words.text('--only')?.split(',');
  if (only?.some((seed) => !/^\d{1,9}$/.test(seed)) === true) {
    process.stderr.write(`--only takes seeds with commas between them, not "${only.join()}"\n`);
    return false;
  }
  const report = new Report();
  const check = (seed: number): void => {
    for (const answer of checkCluster(clusterOf(clusters, seed), seed)) {
      report.add(answer);
      if (words.has('--show')) show(answer);
    }
  };
  const resources = only === undefined ? (words.number('--resources') ?? 500) : 0;
  for (const seed of only ?? []) check(Number(seed));
  for (let seed = first; report.asked < resources; seed += 1) check(seed);
  process.stdout.write(report.text());
  if (report.asked === 0) process.stderr.write('These clusters have no resource to explain.\n');
  return report.asked > 0 && report.isGood;
});
