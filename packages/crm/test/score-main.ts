/** `npm run score -- shell`: counts the recorded crmsh cases for which Holdfast produces the same result. */
import { missing } from '@holdfast/base/test/needs.js';
import { GIVEN_CASES } from '@holdfast/crm-language/test/support/given-cibs.js';
import { GIVEN_CASE_KINDS, INTENDED_DIFFERENCES, runGivenCases } from './support/given-cases.js';

const isDetailed = process.argv.includes('--show');
const needs = missing({ shared: [GIVEN_CASES] });
if (needs !== false) {
  process.stderr.write(`${needs}\n`);
  process.exit(1);
}

const closing: (() => unknown)[] = [];
let missed = 0;
for (const kind of GIVEN_CASE_KINDS) {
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
