/** Tests the rows for blackouts and for restarts of a lone survivor, and their fixes. */
import t from 'tap';
import type { Analysis } from '#src/analyze.js';
import { analysisJson } from '#src/report/json.js';
import { formatAnalysis } from '#src/report/text.js';
import { analysisOf, arbitratorAt, PDU, planOf, WEB } from './support/designs.js';

const ARBITRATOR = `wait_for_all: 1\n${arbitratorAt()}`;
const ONE_RETURNS = ['blackout:haone', 'blackout:hatwo'];

function restartsWith(policy: string, quorum = 'two_node: 1'): Analysis {
  const plan = planOf({ quorum, crm: `${WEB}${PDU}property resume-policy=${policy}` });
  return analysisOf({ ...plan, rows: [] });
}

function outagesOf({ restarts }: Analysis): readonly string[] {
  return restarts
    .filter(({ outcome }) => outcome.cause !== undefined)
    .flatMap(({ failures }) => failures.map(({ id }) => id));
}

void t.test('without resume-policy, only a complete pair comes back', (t) => {
  const analysis = restartsWith('never', ARBITRATOR);
  t.same(outagesOf(analysis), ['alone:daemon', 'alone:reset', 'alone:arbitrator', ...ONE_RETURNS]);
  t.match(analysisJson(analysis), {
    ...{ unsafe: false, complete: true, singlePointsOfFailure: { length: 0 } },
    restartProblems: [{ rows: { length: 5 }, fix: { commands: [/resume-policy=safe/] } }],
  });
  t.end();
});

void t.test('each fix removes the outages for which it is offered', (t) => {
  const safe = restartsWith('safe');
  t.same(outagesOf(safe), ONE_RETURNS);
  t.match(formatAnalysis(safe), /Restarts and blackouts.*resume-policy=always.*init qdevice/s);
  t.same(outagesOf(restartsWith('safe', ARBITRATOR)), []);
  t.same(outagesOf(restartsWith('always')), []);
  t.end();
});
