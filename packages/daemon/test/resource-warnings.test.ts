/** Tests when a node sends its resource warnings to the other members. */
import { instant, resourceId } from '@holdfast/base';
import { executor } from '@holdfast/executor';
import t from 'tap';
import type { MemberReport } from '@holdfast/ipc/reports';
import { ResourceWarningPublisher } from '#src/members/resource-warnings.js';

const WALL_MS = 1_000_000;

function publisher(initial?: MemberReport<'warnings'>) {
  const state = executor();
  const cluster = { report: initial, sent: 0 };
  let nowMs = 0;
  const subject = new ResourceWarningPublisher({
    executor: state,
    read: () => cluster.report,
    publish: (report) => {
      cluster.report = report ?? undefined;
      cluster.sent += 1;
    },
    log: () => undefined,
    wallClockNow: () => WALL_MS + nowMs,
  });
  const update = (ms: number, message?: string): readonly string[] => {
    nowMs = ms;
    const active = message === undefined ? [] : [{ code: 'lag', message, since: instant(ms) }];
    state.warnings.set(resourceId('db'), { sets: new Map(), active });
    state.warningsRevision += 1;
    subject.update(instant(ms));
    return (cluster.report?.entries ?? []).map(
      (each) => `${each.message} since ${each.sinceMs - WALL_MS}`,
    );
  };
  return { cluster, update };
}

void t.test(
  'a new or cleared warning is sent immediately, and a changed message after a delay',
  (t) => {
    const { cluster, update } = publisher();
    t.same(update(0), []);
    t.same(update(1000, '1 s'), ['1 s since 1000']);
    t.same(update(2000, '2 s'), ['1 s since 1000']);
    t.same(update(11_000, '11 s'), ['11 s since 1000']);
    t.same(update(11_500), []);
    t.equal(cluster.sent, 3);
    t.end();
  },
);

void t.test('a report that the cluster has lost is sent again', (t) => {
  const { cluster, update } = publisher();
  update(1000, 'behind');
  cluster.report = undefined;
  t.same(update(2000, 'behind'), ['behind since 1000']);
  t.end();
});

void t.test("the previous daemon's report is withdrawn, but its start times are kept", (t) => {
  const entries = [{ resource: 'db', code: 'lag', message: 'old', sinceMs: WALL_MS - 5000 }];
  const { update } = publisher({ entries });
  t.same(update(0), []);
  t.same(update(1000, 'new'), ['new since -5000']);
  update(2000);
  t.same(update(3000, 'again'), ['again since 3000']);
  t.end();
});
