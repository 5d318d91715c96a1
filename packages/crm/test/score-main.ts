/** `npm run score -- shell`: counts the recorded crmsh cases for which Holdfast produces the same result. */
import { missing } from '@holdfast/base/test/needs.js';
import { parseProgramOptions } from '@holdfast/base/options';
import { checkCases } from '@holdfast/base/test/third-party.js';
import {
  GIVEN_CASE_KINDS,
  INTENDED_DIFFERENCES,
  runGivenCases,
  sourceOf,
} from './support/given-cases.js';

const USAGE = `npm run score -- shell [--show]

  --show  print the differences

HOLDFAST_CRMSH_CASES must name a crmsh checkout. HOLDFAST_CRMSH_RECORDINGS adds recorded sessions.
The exit code is 1 if the cases are missing, or if a difference is not intended.
`;

const options = parseProgramOptions(process.argv.slice(2), { '--show': 'flag', '--help': 'flag' });
if (!options.ok) {
  process.stderr.write(`${options.fault}\n\n${USAGE}`);
  process.exit(64);
}
if (options.value.has('--help')) {
  process.stdout.write(USAGE);
  process.exit(0);
}
const isDetailed = options.value.has('--show');
const noRecordings = missing({ cases: ['crmsh-recordings'] });
const kinds = GIVEN_CASE_KINDS.filter((kind) => kind !== 'recorded' || noRecordings === false);
if (!kinds.map(sourceOf).every(checkCases)) process.exit(1);
if (noRecordings !== false) process.stdout.write(`recorded   not scored; ${noRecordings}\n`);

const closing: (() => unknown)[] = [];
let missed = 0;
for (const kind of kinds) {
  const results = await runGivenCases({ teardown: (close) => void closing.push(close) }, kind);
  const different = results.filter(({ difference }) => difference !== undefined);
  process.stdout.write(
    `${kind.padEnd(10)} ${results.length - different.length} of ${results.length}\n`,
  );
  for (const { id, difference = '' } of different) {
    const reason = INTENDED_DIFFERENCES[id];
    if (reason === undefined) missed += 1;
    process.stdout.write(`  ${id}: ${reason ?? 'MISSED'}\n`);
    if (isDetailed) process.stdout.write(`${difference}\n`);
  }
}
for (const close of closing) await close();
process.exitCode = missed === 0 ? 0 : 1;
