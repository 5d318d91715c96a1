/**
 * Entry point of `npm run fuzz -- explain`. For every line of an explanation that names an input element, changes
 * exactly that element and schedules the cluster again. The outcome or the score must then differ as the line claims.
 */
import { formatXml } from '@holdfast/cib';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { tighten } from '../tree.ts';
import { checkCluster, clusterOf, type JudgedAnswer, recordedClusters } from './check.ts';
import { Report } from './report.ts';

const USAGE = `npm run fuzz -- explain [options]

  --resources N  asks about so many, in recorded clusters and changed ones (default 500)
  --seed S       the first cluster's; each has its own (default 1)
  --only S,S     these clusters, and no others
  --show         prints every answer, with what was found of its lines
  --xml          prints the cluster of --seed, for crm simulate --xml-file

Exit code 1 where a line is not true or not understood, more than one of ten is true only with a
reservation, an answer has more than twelve lines, or more than one of ten more than six.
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
  return report.isGood;
});
