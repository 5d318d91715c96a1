import type { ReportEntry } from '@holdfast/ipc/reports';
import t from 'tap';
import { findingsOfReports } from '#src/members/change-reports.js';

const SHOP = {
  kind: 'setup service',
  subject: 'shop',
  command: 'crm setup service --name shop',
  startedAtMs: 5,
};

const codes = (...reports: readonly (readonly ReportEntry<'changes'>[])[]) =>
  findingsOfReports(reports.map((entries) => ({ entries }))).map(
    ({ code, subject }) => `${code} ${subject}`,
  );

void t.test("the newest records count, and only the owner's node knows that it runs", (t) => {
  t.same(codes([SHOP], [SHOP]), ['change-unfinished shop']);
  t.same(codes([SHOP], [{ ...SHOP, running: 'it runs' }]), ['change-running shop']);
  t.same(codes([SHOP], []), ['change-unfinished shop'], 'a replaced node has no records');
  t.same(codes([], [SHOP]), [], 'one node has missed the removal');
  t.end();
});

void t.test('an unfinished change names its step, its consequence and its commands', (t) => {
  const entry = {
    ...SHOP,
    place: 'step 2 of 3 (copy)',
    consequence: 'shop stays stopped',
    undoCommand: 'undo',
  };
  t.match(findingsOfReports([{ entries: [entry] }]), [
    {
      impact: 'attention',
      text: 'crm setup service for shop is unfinished; it ended at step 2 of 3 (copy); shop stays stopped',
      fix: /run crm setup service --name shop; .* run undo; .* crm cluster changes --discard shop$/,
    },
  ]);
  t.end();
});
