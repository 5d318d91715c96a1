/** What the members of this release and of earlier ones learn from a node's preflight results. */
import type { PreflightRecord } from '@holdfast/ipc';
import t from 'tap';
import { migrationFindings } from '#src/preflight/migration.js';
import {
  preflightRecordsIn,
  preflightReport,
  recordForEarlierReleases,
} from '#src/preflight/report.js';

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

void t.test('an earlier release sees nothing that it would take for an obstacle', (t) => {
  const records = [record('a', '1', [OBSTACLE])];
  const files = [{ name: 'the CPU', path: '', digest: 'theirs', mustMatch: true }];
  const report = preflightReport(records, [], [{ ...record('b', ''), files }]);
  t.match(report, { entries: [{ problems: [], files: [{ name: 'the CPU', digest: 'theirs' }] }] });
  t.same(recordForEarlierReleases(record('a', '1'), [{ ...record('b', ''), files }]).files, files);
  t.same(preflightRecordsIn(report, 'a'), records, 'this release reads everything');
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
