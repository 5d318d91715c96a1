/** When the preflight checks run, and which starts count as proof. */
import { fail, nodeName } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { PreflightFindings, PreflightRecord } from '@holdfast/ipc';
import type { PreflightRequest } from '@holdfast/runners';
import t from 'tap';
import { Examiner } from '#src/preflight/examiner.js';
import { preflightPeer } from '#src/preflight/peer.js';
import { preflightRecordsIn, preflightReport } from '#src/preflight/report.js';
import { type OperationEvent, StartLog } from '#src/preflight/starts.js';

function op(task: string, rc = 0): OperationEvent {
  const intervalMs = task === 'monitor' ? 10_000 : 0;
  return {
    resource: 'web',
    task,
    intervalMs,
    rc,
    targetRc: 0,
    status: 0,
    execMs: 40,
  } as OperationEvent;
}

/** A step is an operation, an examination that finds this fingerprint, or a pause in seconds. */
function startsAfter(...steps: (OperationEvent | string | number)[]): string {
  const log = new StartLog([]);
  let now = 0;
  for (const step of steps)
    if (typeof step === 'number') now += step * 1000;
    else if (typeof step === 'string')
      log.onExamined('web', now, { fingerprint: step, peerFingerprints: [] });
    else log.onOperation(step, now, 0);
  return log
    .of('web')
    .map(({ task, fingerprint, failure }) => `${task} ${failure === null ? fingerprint : 'failed'}`)
    .join();
}

const [START, FAILED] = [op('start'), op('start', 1)];
t.equal(startsAfter(START, 'v0', op('reload'), 'v1'), 'start v0', 'a reload proves no change');
t.equal(startsAfter(START, 'v0', START, 'v1'), 'start v1', 'a restart does');
t.equal(startsAfter(START, op('promote'), op('stop'), 'v0'), 'start v0,promote v0');
t.equal(startsAfter(START, 900, 'v1'), 'start ', 'a late examination proves nothing');
t.equal(startsAfter(FAILED, op('stop'), 'v0'), 'start failed');
t.equal(startsAfter(FAILED, START, 'v0'), 'start v0');
t.equal(startsAfter(START, 'v0', 10, op('monitor', 7)), 'start failed', 'an early crash counts');
t.equal(startsAfter(START, 'v0', 900, op('monitor', 7)), 'start v0', 'a late one does not');
t.equal(startsAfter(START, 'v0', op('monitor', 190)), 'start v0', 'nor does a degraded result');

void t.test(
  'a resource is examined after a change, periodically, and while it has a problem',
  async (t) => {
    let [now, runs] = [0, 0];
    let findings: PreflightFindings | Error = { problems: [], unknown: [], files: [] };
    const preflight = () => {
      runs += 1;
      return findings instanceof Error ? Promise.reject(findings) : Promise.resolve(findings);
    };
    const examiner = new Examiner(
      { self: 'a', now: () => now, preflight, peerRecords: () => [] },
      [],
    );
    examiner.starts.onOperation(START, now, 0);
    const target = {
      resource: 'web',
      settings: 's',
      isManaged: true,
      history: [{ callId: 1, rc: 0 } as HistoryEntry],
      request: {} as PreflightRequest,
    };
    const runsIn = async (changes = {}, mayContinue = true) => {
      runs = 0;
      await examiner.round([{ ...target, ...changes }], () => mayContinue);
      return runs;
    };
    t.same([await runsIn({}, false), await runsIn(), await runsIn()], [0, 1, 0]);
    t.same(preflightRecordsIn(preflightReport(examiner.records, []), 'a'), examiner.records);
    now += examiner.pauseMs;
    t.same(
      [await runsIn({ isManaged: false }), await runsIn(), await runsIn({ settings: 't' })],
      [0, 1, 1],
    );
    findings = new Error('no result');
    t.same([await runsIn(), await runsIn()], [1, 1]);
    t.match(examiner.records, [
      { problems: [{ code: 'preflight-failed' }], starts: [{ tookMs: 40 }] },
    ]);
    await examiner.round([], () => true);
    t.same(
      [examiner.records, examiner.starts.all.length],
      [[], 0],
      'a deleted resource is forgotten',
    );
  },
);

void t.test('the facts of a running instance reach the standby', async (t) => {
  let now = 0;
  let peers: readonly PreflightRecord[] = [];
  const received: unknown[] = [];
  const preflight = ({ isActive, learned }: PreflightRequest) => {
    if (!isActive) received.push(learned);
    return Promise.resolve({ problems: [], unknown: [], files: [], learned: [`at ${now}`] });
  };
  const open = (self: string) =>
    new Examiner({ self, now: () => now, preflight, peerRecords: () => peers }, []);
  const [active, standby] = [open('a'), open('b')];
  const round = (examiner: Examiner, settings = 's') => {
    const request = { isActive: examiner === active } as PreflightRequest;
    return examiner.round(
      [{ resource: 'web', settings, isManaged: true, history: [], request }],
      () => true,
    );
  };
  for (; now <= 20_000; now += 10_000) {
    await round(active);
    peers = preflightRecordsIn(preflightReport(active.records, []), 'a');
    await round(standby);
  }
  await round(standby, 'other parameters');
  t.same(received, [['at 0'], ['at 10000'], []], 'a new instance is examined twice');
});

void t.test('a failed start is tied to its files, unless a check explains it', (t) => {
  const log = new StartLog([]);
  log.onOperation(FAILED, 0, 0);
  log.onExamined('web', 0, { fingerprint: 'v0', peerFingerprints: [] });
  t.equal(log.of('web')[0]?.fingerprint, 'v0');
  log.onProblem('web');
  t.not(log.of('web')[0]?.fingerprint, 'v0');
  t.end();
});

void t.test(
  'a peer with 0.6.0 skips the firewall test, and a silent one interrupts it',
  async (t) => {
    for (const [code, kind] of [
      ['unsupported', 'skipped'],
      ['timeout', 'interrupted'],
    ] as const) {
      const peer = preflightPeer(nodeName('b'), () => Promise.resolve(fail({ code, message: '' })));
      t.match(await peer?.probePorts({ targets: [], token: '', floating: [] }), { kind });
    }
  },
);
