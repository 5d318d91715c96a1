/** Each condition of evidence, with a case that only this condition rejects. */
import { doubtedDevices } from '@holdfast/power-monitor';
import t from 'tap';
import { nodeId, nodeName } from '@holdfast/base';
import { device, level } from '@holdfast/fencing/test/support/device.js';
import { fencing, HATWO, member, Monitor, OFF, ON, PDU, type Response } from './support/monitor.ts';

const SECOND_PDU = device('pdu-b', { ip: '10.0.0.10', pcmk_host_map: 'hatwo:2' });
const BMC = { ...device('bmc', { pcmk_host_list: 'hatwo' }), agent: 'fence-ipmi' };
const watts = (value: string): Response => ({ code: 0, output: `Status: ON\nWatts: ${value}` });
const uptime = (code: number, ms: number): Response => ({ code, output: `Uptime: ${ms} ms` });

/** Returns a monitor whose last baseline has this response. */
function withBaseline(response: Response | null, monitor = new Monitor()): Monitor {
  monitor.responses.set('pdu hatwo', response);
  monitor.run(11_000);
  return monitor;
}

function verdictAfterLoss(monitor: Monitor, ...loss: Parameters<Monitor['lose']>): string {
  monitor.lose(...loss);
  return monitor.verdict();
}

void t.test('a verified level that reports no power excludes the node once', (t) => {
  const monitor = new Monitor();
  t.equal(verdictAfterLoss(monitor), 'excluded');
  t.same(
    monitor.effects.filter(({ kind }) => kind === 'exclude-peer'),
    [{ kind: 'exclude-peer', peer: 2, silence: 1 }],
  );
  t.same(monitor.notes('power-lost'), ['pdu reports that hatwo is off']);
  t.same(monitor.advice().preferredDevices, ['pdu']);
  t.equal(
    verdictAfterLoss(withBaseline(watts('120,90')), watts('0,0')),
    'excluded',
    'with a meter',
  );
  t.end();
});

void t.test('evidence does not end the membership timeouts', (t) => {
  const undrilled = new Monitor({ isDrilled: false });
  t.equal(verdictAfterLoss(undrilled), 'evidence', 'without a drill');
  t.match(undrilled.notes('power-lost'), [
    /no drill has verified pdu \(crm fence drill hatwo --really\)/,
  ]);
  t.equal(undrilled.advice().preferredDevices, undefined, 'and the levels keep their order');
  const watchdog = { id: 'watchdog', agent: 'fence_watchdog', parameters: {} };
  const levels = [level('hatwo', 1, 'pdu'), level('hatwo', 2, 'watchdog')];
  t.equal(
    verdictAfterLoss(new Monitor({ config: fencing([PDU, watchdog], levels) })),
    'evidence',
    'with a watchdog level',
  );
  const external = new Monitor({ config: fencing([{ ...BMC, agent: 'fence_ipmilan' }]) });
  t.equal(verdictAfterLoss(external, OFF, ['bmc']), 'evidence', 'from an external agent for a BMC');
  const three = new Monitor({ nodes: 3 });
  three.fallSilent(3);
  t.equal(verdictAfterLoss(three), 'evidence', 'while another member is silent');
  three.send({ kind: 'heard', peer: nodeId(3) });
  t.equal(three.verdict(), 'excluded', 'until that member responds');
  t.end();
});

void t.test('every device and every plug of the level must show no power', (t) => {
  const config = fencing([PDU, SECOND_PDU], [level('hatwo', 1, 'pdu', 'pdu-b')]);
  t.equal(verdictAfterLoss(new Monitor({ config })), 'pdu-b reports that hatwo has power');
  t.equal(verdictAfterLoss(new Monitor({ config }), OFF, ['pdu', 'pdu-b']), 'excluded');
  const unqueried = { ...config, devices: [PDU, { ...SECOND_PDU, agent: 'fence-console' }] };
  t.match(
    verdictAfterLoss(new Monitor({ config: unqueried })),
    /^no fencing level of hatwo can be queried/,
  );
  t.match(verdictAfterLoss(withBaseline(watts('120,90')), watts('0,90')), /has power/);
  t.match(
    verdictAfterLoss(withBaseline(watts('120,0')), watts('0,0')),
    /has power/,
    'a meter that showed no load before',
  );
  t.equal(verdictAfterLoss(new Monitor(), null), 'pdu has not responded');
  t.end();
});

void t.test('the last baseline of this incarnation must have said "on"', (t) => {
  t.match(
    verdictAfterLoss(withBaseline({ code: 1, output: 'no route' })),
    /could not be queried: no route/,
  );
  const restarted = new Monitor();
  restarted.responses.set('pdu hatwo', { ...OFF, afterMs: 500 });
  restarted.send({ kind: 'members', members: [member(1), member(2, 'second')] });
  t.match(verdictAfterLoss(restarted), /has not reported hatwo as on yet/);
  const doubted = new Monitor();
  doubted.responses.set('pdu hatwo', OFF);
  doubted.run(10_200);
  t.match(verdictAfterLoss(doubted), /reported no power while hatwo was still responding/);
  const old = new Monitor();
  old.send({ kind: 'fencing', devices: [], targets: [HATWO] });
  old.run(30_000);
  t.match(verdictAfterLoss(old), /has not reported hatwo as on recently/);
  t.end();
});

void t.test(
  'a baseline between the power loss and its detection does not cost the evidence',
  (t) => {
    const monitor = new Monitor();
    monitor.run(9800);
    t.equal(verdictAfterLoss(monitor), 'excluded');
    t.same(monitor.notes('power-misreported'), []);
    t.end();
  },
);

void t.test('a response must be recent, and must follow the last datagram', (t) => {
  const early = new Monitor({ config: fencing([SECOND_PDU]) });
  early.responses.set('pdu-b hatwo', { ...OFF, afterMs: 900 });
  early.run(10_000);
  t.equal(verdictAfterLoss(early, null, ['pdu-b']), 'pdu-b has not responded');
  const stale = new Monitor({ isDrilled: false });
  stale.lose();
  stale.responses.set('pdu hatwo', null);
  stale.run(1300);
  t.equal(stale.verdict(), 'expired');
  const late = new Monitor();
  late.lose({ ...OFF, afterMs: 6000 });
  late.run(5200);
  t.match(late.verdict(), /is too old/);
  const interrupted = new Monitor({ isDrilled: false });
  interrupted.lose();
  interrupted.responses.set('pdu hatwo', null);
  interrupted.send({ kind: 'heard', peer: nodeId(2) });
  t.equal(interrupted.verdict(), 'not silent');
  interrupted.fallSilent();
  t.equal(
    interrupted.verdict(),
    'pdu has not responded',
    'responses from an earlier silence do not count',
  );
  t.end();
});

void t.test('a device that may have restarted gives no evidence', (t) => {
  t.equal(verdictAfterLoss(withBaseline(uptime(0, 500_000)), uptime(2, 501_400)), 'excluded');
  t.match(verdictAfterLoss(withBaseline(uptime(0, 500_000)), uptime(2, 900)), /may have restarted/);
  const young = withBaseline(uptime(0, 1000));
  young.run(6000);
  t.match(
    verdictAfterLoss(young, uptime(2, 2000)),
    /may have restarted/,
    'its uptime is shorter than the time since the baseline',
  );
  const bmc = new Monitor({ config: fencing([BMC]) });
  bmc.lose({ code: 1 }, ['bmc']);
  bmc.responses.set('bmc hatwo', OFF);
  bmc.run(1000);
  t.match(bmc.verdict(), /may have restarted/, 'it has no uptime, and has missed a query');
  t.end();
});

void t.test('a shared PDU must report power for the local node', (t) => {
  const cases = [
    [OFF, OFF, /reports no power for haone as well/],
    [null, OFF, /has not responded about haone/],
    [watts('0'), watts('0'), /reports no power for haone as well/],
    [ON, OFF, /^excluded$/],
  ] as const;
  for (const [own, peer, expected] of cases) {
    const monitor = withBaseline(watts('100'));
    monitor.responses.set('pdu haone', own);
    t.match(verdictAfterLoss(monitor, peer), expected);
  }
  t.end();
});

void t.test('fence-evidence=false also discards evidence that exists', (t) => {
  const monitor = new Monitor({ isDrilled: false });
  monitor.lose();
  monitor.send({ kind: 'configure', config: { ...fencing([PDU]), powerQueries: 'checks' } });
  t.equal(monitor.verdict(), 'expired');
  t.equal(
    verdictAfterLoss(new Monitor({ config: monitor.state.config })),
    'fence-evidence is false',
  );
  const count = monitor.queries.length;
  monitor.run(6000);
  t.equal(monitor.queries.length, count);
  t.end();
});

void t.test(
  'a device that has not responded for five seconds is tried last, and is no evidence',
  (t) => {
    const monitor = new Monitor({ config: fencing([BMC, PDU]) });
    monitor.lose(null, ['bmc']);
    t.same(monitor.advice().unresponsiveDevices, []);
    monitor.run(4000);
    t.same(monitor.advice().unresponsiveDevices, ['bmc']);
    t.equal(monitor.verdict(), 'bmc has not responded; pdu reports that hatwo has power');
    t.end();
  },
);

void t.test('no level gives way to a device that has reported the running node as off', (t) => {
  const monitor = withBaseline(OFF, new Monitor({ config: fencing([BMC, PDU]) }));
  monitor.run(2000);
  monitor.lose(null, ['bmc']);
  monitor.run(6000);
  t.same(doubtedDevices(monitor.state, nodeName('hatwo')), ['pdu']);
  t.end();
});

void t.test('a harmless silence with failed queries does not cost later evidence', (t) => {
  const monitor = new Monitor({ config: fencing([{ ...PDU, agent: 'fence_apc_snmp' }]) });
  monitor.lose({ code: 1 });
  monitor.run(4000);
  t.equal(
    monitor.queries.filter(({ target }) => target === HATWO).length,
    2,
    'a program that has failed is not repeated',
  );
  monitor.responses.set('pdu hatwo', ON);
  monitor.send({ kind: 'heard', peer: nodeId(2) });
  monitor.run(1000);
  t.equal(verdictAfterLoss(monitor), 'evidence');
  t.end();
});

void t.test('0 W on one of two plugs is reported', (t) => {
  const monitor = withBaseline(watts('120,0'));
  monitor.run(15_000);
  t.equal(monitor.notes('power-misreported').length, 1);
  t.match(verdictAfterLoss(monitor, OFF), /has measured 0 W while hatwo was running/);
  t.end();
});

void t.test('a meter that has once shown 0 W under the running node gives no evidence', (t) => {
  for (const [response, verdict] of [
    [watts('0'), /has power/],
    [OFF, /excluded/],
  ] as const) {
    const monitor = withBaseline(watts('80'));
    const readings = ['0'];
    monitor.responses.set('pdu hatwo', () => watts(readings.pop() ?? '80'));
    monitor.run(15_000);
    t.match(verdictAfterLoss(monitor, response), verdict);
  }
  t.end();
});
