import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { FailoverReadiness } from '@holdfast/ipc';
import t from 'tap';
import { checkLabel, runClientCheck } from '#src/rehearsal/client-check.js';
import type { RehearsalContext } from '#src/rehearsal/context.js';
import { listeningUrls } from '#src/rehearsal/listeners.js';
import { NO_REHEARSAL, type RehearsalRecord } from '#src/rehearsal/record.js';
import { runRehearsal } from '#src/rehearsal/run.js';
import { withRehearsal } from '#src/rehearsal/verdict.js';

const WEB = { resource: 'web', task: 'start', count: 1 } as const;
const READY: FailoverReadiness = {
  ...{ state: 'ready', sinceMs: 0, isCurrent: true, isProven: true, causes: [], overrides: [] },
  unproven: [],
  nodes: [{ node: 'one', isReady: true, moves: [], lost: [], estimate: null }],
};
const JOB = {
  request: {
    user: 'root',
    powerCycle: true,
    checks: [],
    timeoutMs: 5000,
    checkTimeoutMs: 1000,
    isScheduled: false,
  },
  rounds: [
    {
      node: 'one',
      peer: 'two',
      moves: [{ ...WEB, to: 'two' }],
      devices: ['pdu'],
      remaining: [],
      checks: [{ target: 'true', label: 'the check', isTentative: false }],
    },
  ],
  next: 0,
};

type Pair = { host: string; banned: string[]; available: string[]; drills: number; now: number };

/** Rehearses in virtual time on a pair whose service moves only if it is banned. */
async function rehearse(
  fault: (pair: Pair) => Partial<RehearsalContext>,
  setDelay = false,
  rounds = JOB.rounds,
) {
  const nodes = ['one', 'two'];
  const pair: Pair = { host: 'one', banned: [], available: nodes, drills: 0, now: 0 };
  let record: RehearsalRecord = {
    ...NO_REHEARSAL,
    homes: [{ ...WEB, nodes: ['one'] }],
    timeoutMs: 5000,
    changedAtMs: Date.now(),
  };
  const done = () => Promise.resolve();
  const context: RehearsalContext = {
    ...{ self: 'two', preflight: done, report: done, handOver: done },
    ...{ watchdogOf: () => undefined, drillWatchdog: done, queryUntestedPaths: done },
    now: () => pair.now,
    sleep: (ms) => setImmediate().then(() => void (pair.now += ms)),
    situation: () => ({
      placements: [{ ...WEB, nodes: [pair.host] }],
      nodes,
      available: pair.available,
      failures: new Map(),
    }),
    runningChange: () => Promise.resolve(null),
    fenceDelay: () => undefined,
    setFenceDelay: done,
    isIdle: () => true,
    isCanceled: () => false,
    membership: () => String(pair.drills),
    readiness: () => Promise.resolve(READY),
    setBans: (bans) => {
      pair.banned = bans.map(({ node }) => node);
      pair.host = [pair.host, ...pair.available].find((node) => !pair.banned.includes(node)) ?? '';
      return done();
    },
    drill: () => done().then(() => void (pair.drills += 1)),
    check: () => Promise.resolve(null),
    resourcePorts: () => [],
    hostNamedPaths: (node) => Promise.resolve({ names: [node], paths: [] }),
    listeners: () => Promise.resolve([]),
    record: () => record,
    save: (change) => done().then(() => void (record = { ...record, ...change })),
    conclude: (isGood, text) => context.save({ last: { atMs: 0, isGood, text, outageMs: null } }),
    ...fault(pair),
  };
  await runRehearsal(context, { ...JOB, rounds, request: { ...JOB.request, setDelay } });
  return {
    ...pair,
    failedCycles: record.failedCycles,
    interim: record.interim,
    text: record.last?.text,
    isProven: withRehearsal(READY, record).isProven,
  };
}

void t.test('every outcome leaves the service running and no ban', async (t) => {
  const cause = {
    code: 'not-promotable',
    subject: '',
    text: 'outdated',
    fix: null,
    sinceMs: 0,
    by: null,
    nodes: ['two'],
  };
  const rows: [Parameters<typeof rehearse>[0], object][] = [
    [
      (pair) => ({ check: () => Promise.resolve(pair.host === 'one' ? 'refused' : null) }),
      { text: 'failed from two', host: 'two' },
    ],
    [
      (pair) => ({
        readiness: () =>
          Promise.resolve(
            pair.drills === 0 ? READY : { ...READY, causes: [{ ...cause, code: 'preflight' }] },
          ),
      }),
      { text: 'could not be moved back', host: 'two', drills: 1 },
    ],
    [() => ({}), { text: 'power-cycled one', isProven: true, drills: 1 }],
    [() => ({ check: () => Promise.resolve('refused') }), { text: 'failed from one', drills: 0 }],
    [(pair) => ({ isCanceled: () => pair.host === 'two' }), { text: 'interrupted', drills: 0 }],
    [
      () => ({ drill: () => Promise.reject(new Error('no login')) }),
      { text: 'no login', failedCycles: ['one'] },
    ],
    [
      (pair) => ({ drill: () => Promise.resolve(void (pair.available = ['two'])) }),
      { text: /has not rejoined.*could not be moved back/, host: 'two', failedCycles: ['one'] },
    ],
    [
      () => ({ readiness: () => Promise.resolve({ ...READY, causes: [cause] }) }),
      { text: 'could not be moved back: outdated', host: 'two', drills: 0 },
    ],
    [
      () => ({ readiness: () => Promise.resolve({ ...READY, state: 'unknown' }) }),
      { text: 'could not be moved back: the readiness is unknown', host: 'two', drills: 0 },
    ],
  ];
  for (const [fault, expected] of rows) {
    const outcome = await rehearse(fault);
    t.match(outcome, { host: 'one', isProven: false, failedCycles: [], ...expected });
    t.same(outcome.banned, []);
  }
});

void t.test('the shortest delay is offered, and set only on request after a pass', async (t) => {
  const delay = {
    protects: null,
    configuredMs: 10_000,
    shortestMs: 4000,
    skewMs: 3000,
    levels: [],
    commands: [],
    changes: [],
    risk: null,
  };
  const refuse = () => Promise.reject(new Error('refused'));
  for (const [setDelay, measured, fault, text, expected] of [
    [false, {}, {}, 'race --set would change the fencing delay from 10s to 4s', 0],
    [true, {}, {}, 'changed the fencing delay from 10s to 4s', 1],
    [true, { shortestMs: 64_000 }, {}, '10s cannot be shortened', 0],
    [true, { shortestMs: 16_000, risk: 'too-short' }, {}, 'from 10s to 16s', 1],
    [true, { shortestMs: null }, {}, 'has not been measured', 0],
    [true, {}, { setFenceDelay: refuse }, 'NOT changed: refused', 0],
    [true, {}, { drill: refuse }, 'refused', 0],
  ] as const) {
    let commits = 0;
    const setFenceDelay = () => Promise.resolve(void (commits += 1));
    const outcome = await rehearse(
      () => ({ fenceDelay: () => ({ ...delay, ...measured }), setFenceDelay, ...fault }),
      setDelay,
    );
    t.match({ ...outcome, commits }, { text, commits: expected, isProven: !('drill' in fault) });
  }
});

void t.test('an interruption returns no service to a node whose reset is due', async (t) => {
  const hosts: string[] = [];
  const rounds = JOB.rounds.map((round) => ({ ...round, watchdog: 'pdu' }));
  const outcome = await rehearse(
    (pair) => ({
      isCanceled: () => pair.drills > 0,
      drillWatchdog: async () => {
        pair.drills += 1;
        for (let turn = 0; turn < 50; turn += 1) await setImmediate();
        hosts.push(pair.host);
      },
    }),
    false,
    rounds,
  );
  t.same([...hosts, outcome.host], ['two', 'one']);
});

void t.test('client checks report why they fail', async (t) => {
  const server = createServer(({ url = '' }, response) =>
    response.writeHead(Number(url.slice(1))).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  t.ok((await listeningUrls(['127.0.0.1'])).includes(`tcp://${host}`));
  for (const target of [`tcp://${host}`, `http://${host}/204`, 'sleep 60 & true'])
    t.equal(await runClientCheck(target, 30_000), null, target);
  t.equal(await runClientCheck(`http://${host}/503`, 30_000), 'HTTP status 503');
  t.match(await runClientCheck(`http://${host}/302`, 30_000), /^the result is not known/);
  await once(server.close(), 'close');
  t.match(await runClientCheck(`tcp://${host}`, 30_000), 'ECONNREFUSED');
  t.equal(await runClientCheck('echo no >&2; exit 3', 30_000), 'exit code 3: no');
  t.equal(await runClientCheck('sleep 60', 10), 'no response');
  t.equal(checkLabel('https://me:secret@shop/up?token=secret', 0), 'check 1 (https://shop)');
  for (const url of ['tcp://shop', 'ftp://shop', 'http://'])
    t.throws(() => checkLabel(url, 0), /not a supported URL/);
});

void t.test('a node that keeps a guest is never power-cycled', async (t) => {
  const nodes = ['one', 'two'];
  const canceled = new Map([['1', { node: 'one', text: 'migrate_to was canceled' }]]);
  const on = (...hosts: string[]) => ({ placements: [{ ...WEB, nodes: hosts }] });
  const rows: [(pair: Pair) => object, string][] = [
    [({ banned }) => (banned.length > 0 ? { failures: canceled } : {}), 'was canceled'],
    [() => ({}), 'did not start on the intended node'],
    [({ now }) => (now < 2000 ? on('two') : on('one', 'two')), 'was not power-cycled'],
    [({ host }) => ({ ...on(host), handoverObstacle: 'would restart' }), 'would restart'],
  ];
  for (const [change, text] of rows) {
    const outcome = await rehearse((pair) => ({
      situation: () => ({
        ...on('one'),
        nodes,
        available: nodes,
        failures: new Map(),
        ...change(pair),
      }),
    }));
    t.match(outcome, { text, drills: 0, banned: [] });
  }
});

void t.test(
  'a result is recorded for the client on a standby before its power cycle',
  async (t) => {
    const standby = {
      node: 'three',
      peer: 'two',
      moves: [],
      devices: ['pdu'],
      remaining: [],
      checks: [],
    };
    const withThird = (pair: Pair): Partial<RehearsalContext> => {
      pair.available = ['one', 'two', 'three'];
      return {};
    };
    const { interim, text } = await rehearse(withThird, false, [...JOB.rounds, standby]);
    t.match(interim, {
      node: 'three',
      result: { isGood: true, text: /power-cycled one with pdu$/ },
    });
    t.match(text, 'power-cycled three');
    t.equal((await rehearse(withThird, false, [standby])).interim, null, 'nothing has passed yet');
  },
);
