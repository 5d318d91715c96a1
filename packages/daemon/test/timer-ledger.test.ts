import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { SharedTimerLedger } from '#src/timers/ledger.js';

type Driver = ConstructorParameters<typeof SharedTimerLedger>[0];

const TIMER = 'bills.timer';
const AGENT = { class: 'systemd', provider: '', type: TIMER };
const PRIMITIVE = { kind: 'primitive', id: 'bills', agent: AGENT };

/** The peer publishes no report, like a daemon of 0.5.0. */
function openLedger(root: string, peerOperations: readonly object[]): SharedTimerLedger {
  const history = [{ resource: 'bills', agent: AGENT, ops: peerOperations }];
  const peer = { history, transientAttributes: {}, unpublishedAttributes: {} };
  const controller = {
    view: { kind: 'agreed', id: '1', members: [1, 2] },
    store: { configuration: { resources: [PRIMITIVE] } },
    config: {
      self: 1,
      names: new Map([
        [1, 'haone'],
        [2, 'hatwo'],
      ]),
    },
    replica: { nodes: new Map([['hatwo', peer]]) },
    local: { accepted: [] },
    safeMode: {},
  };
  const request = (): Promise<object> => Promise.resolve({ kind: 'outcome' });
  // The teardown may remove the directory before the last save has flushed it, which is logged.
  const log = { write: () => undefined };
  return new SharedTimerLedger({
    parts: { root, node: { controller }, log },
    request,
  } as unknown as Driver);
}

void t.test('the time for which an older peer had the timer is stored as covered', async (t) => {
  const root = mkdtempSync(`${tmpdir()}/holdfast-timers-`);
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  mkdirSync(`${root}/var/lib/holdfast`, { recursive: true });
  writeFileSync(`${root}/var/lib/holdfast/timers.json`, '{"entr');
  const operations: object[] = [];
  const ledger = openLedger(root, operations);
  const report = (task: string, rc: number, opStatus = 0): void => {
    operations[0] = { task, rc, opStatus, callId: 1, intervalMs: 0 };
    ledger.update();
  };
  report('monitor', 193, -1);
  report('monitor', 7);
  t.equal(ledger.read(TIMER), undefined, 'a probe is no run');
  report('start', 0);
  const stoppedMs = wallClockNow();
  report('stop', 0);
  t.ok((ledger.read(TIMER)?.stampMs ?? 0) >= stoppedMs);
  await eventually('the file', () =>
    readFileSync(`${root}/var/lib/holdfast/timers.json`, 'utf8').includes(TIMER),
  );
  t.same(openLedger(root, []).read(TIMER), ledger.read(TIMER));
});
