/** Tests that a check fails if it has nothing to check. */
import { GOLDEN, missing, ROOT } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

const SCHEDULER = 'test/dist-test/scheduler';
const ROWS = [
  [`${SCHEDULER}/score-main.js --least 507`, '', /set HOLDFAST_PACEMAKER_CASES/],
  [`${SCHEDULER}/score-main.js`, `${GOLDEN}/scheduler`, /lacks \d+ cases of the floor/],
  [`${SCHEDULER}/compare/main.js`, '', /set HOLDFAST_PACEMAKER_CASES/],
  [`${SCHEDULER}/compare/main.js --small --base typo`, '', /no valid cluster matches "typo"/],
  [`${SCHEDULER}/fuzz-main.js --runs 1`, ROOT, /contains no cases/],
  [`${SCHEDULER}/explain/main.js --resources 1`, ROOT, /contains no cases/],
  ['packages/crm/dist-test/score-main.js', ROOT, /contains no cases/],
] as const;

const skip = missing({ packages: ['pacemaker-cli-utils'] });

void t.test('a check without its cases fails', { skip }, async (t) => {
  for (const [command, directory, err] of ROWS) {
    const env = {
      ...process.env,
      HOLDFAST_PACEMAKER_CASES: directory,
      HOLDFAST_CRMSH_CASES: directory,
    };
    const result = await runProgram([process.execPath, ...command.split(' ')], { env, cwd: ROOT });
    t.match(result, { code: 1, err }, command);
  }
});
