/** What the other members learn from a node's preflight results. */
import type { PreflightRecord } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';
import t from 'tap';
import { migrationFindings } from '#src/preflight/migration.js';
import { preflightRecordsIn, preflightReport } from '#src/preflight/report.js';

const MIGRATION = 'guest-migration';
const OBSTACLE = { code: MIGRATION, message: 'a live migration would fail: no login' };

function record(
  node: string,
  digest: string,
  problems: PreflightRecord['problems'] = [],
): PreflightRecord {
  return {
    node,
    resource: 'till',
    settings: 's',
    fingerprint: 'f',
    problems,
    unknown: [],
    files: [{ name: 'the CPU', path: '', digest, mustMatch: true, basis: MIGRATION }],
    starts: [],
  };
}

void t.test('a report carries the results', (t) => {
  const records = [record('a', '1', [OBSTACLE])];
  const text = JSON.stringify(preflightReport(records, []));
  t.same(preflightRecordsIn(parseReport('preflight', text), 'a'), records);
  const released = text.replace('"digest":"1"', '"digest":"other","value":"1"');
  t.same(preflightRecordsIn(parseReport('preflight', released), 'a'), records, 'from 0.6.0');
  t.end();
});

void t.test('an obstacle to a live migration is one warning', (t) => {
  const warning = { code: 'resource-warning', agentCode: MIGRATION, impact: 'attention' };
  t.same(migrationFindings([record('a', '1'), record('b', '1')]), []);
  for (const [records, text] of [
    [[record('a', '1'), record('b', '2')], /the CPU differs/],
    [[record('a', '1', [OBSTACLE]), record('b', '1', [OBSTACLE])], /no login/],
  ] as const) {
    const findings = migrationFindings(records);
    t.match(findings, [{ ...warning, text }]);
    t.equal(findings.length, 1);
  }
  t.end();
});
