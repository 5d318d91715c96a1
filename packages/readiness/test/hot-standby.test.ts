/** Tests the findings about a hot standby whose address is on b. */
import { serviceCheckFindings } from '@holdfast/findings/producers';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { settledCluster } from './support/settled.ts';

const FAILED: ServiceCheckRecord = {
  ...{ recoveries: 0, backoffs: 0, expiredMs: 0, startLimitMs: null, notices: [] },
  ...{ node: 'a', resource: 'web', isPassing: false, failure: 'refused', clientFailure: null },
};

function findings(
  fastChecks: Readonly<Record<string, string>>,
  ...records: readonly ServiceCheckRecord[]
): readonly string[] {
  const { cib, now } = settledCluster(
    ['a', 'b'],
    [
      'property stonith-enabled=false',
      'primitive ip ocf:holdfast:address params ip=192.0.2.10',
      'primitive web systemd:nginx meta service-check=80',
      'clone webs web meta hot-standby=true',
      'colocation together inf: ip webs',
      'location home ip 10: b',
    ],
  );
  const found = readClusterStatus(cib, now);
  for (const [node, state] of Object.entries(fastChecks))
    (found.nodeByName.get(node)?.attributes as Map<string, string>).set('#hot-webs', state);
  return serviceCheckFindings(found, { records, rehearsed: [] }).map(
    ({ code, node }) => `${code} on ${node ?? ''}`,
  );
}

void t.test('a standby is reported as soon as its fast check fails, and only once', (t) => {
  t.same(findings({ a: 'passing', b: 'passing' }), []);
  t.same(findings({ a: 'returned', b: 'passing' }), []);
  t.same(findings({ a: 'failing', b: 'passing' }), ['instance-failing on a']);
  t.same(findings({ a: 'failing', b: 'passing' }, FAILED), ['instance-failing on a']);
  t.end();
});

void t.test(
  "the standby's failure is no outage while the active node passes its fast check",
  (t) => {
    t.same(findings({ b: 'passing' }, FAILED), ['instance-failing on a']);
    t.same(findings({ a: 'passing' }, FAILED), ['check-failed on a']);
    t.same(findings({ b: 'passing' }, { ...FAILED, node: 'b' }), ['check-failed on b']);
    t.end();
  },
);
