/** Which devices are queried and how often, and how they gain and lose trust. */
import t from 'tap';
import { instant, nodeId } from '@holdfast/base';
import { device } from '@holdfast/fencing/test/support/device.js';
import { powerMonitorStatus } from '@holdfast/power-monitor';
import { fencing, HATWO, member, Monitor, OFF, ON, PDU } from './support/monitor.ts';

const evidenceOf = (monitor: Monitor): string | undefined =>
  powerMonitorStatus(monitor.state)[0]?.evidence;

/** Runs a drill, and lets hatwo return. `silentAtMs` is the time of its last datagram, relative to the "off" command. */
function drill(monitor: Monitor, silentAtMs: number | undefined, bootId: string): void {
  const offAt = instant(monitor.now - (silentAtMs ?? 0));
  monitor.send({ kind: 'fencing', devices: ['pdu'], targets: [HATWO] });
  if (silentAtMs !== undefined) monitor.fallSilent();
  monitor.run(3000);
  monitor.send({ kind: 'drill-confirmed', target: HATWO, devices: ['pdu'], offAt });
  monitor.send({ kind: 'fencing', devices: [], targets: [] });
  monitor.send({ kind: 'heard', peer: nodeId(2) });
  monitor.send({ kind: 'members', members: [member(1), member(2, 'second', bootId)] });
  monitor.run(100);
}

void t.test('an idle node queries only power devices that allow several logins', (t) => {
  const cases = [
    [PDU, 12],
    [{ ...PDU, agent: 'fence_apc_snmp' }, 2],
    [{ ...PDU, agent: 'fence_unknown' }, 0],
    [
      {
        ...PDU,
        agent: 'fence_unknown',
        parameters: { ...PDU.parameters, pcmk_query_power: 'true' },
      },
      2,
    ],
    ...['fence-console', 'fence-sbd', 'fence_kdump', 'fence-manual'].map(
      (agent) =>
        [
          { ...PDU, agent, parameters: { ...PDU.parameters, pcmk_query_power: 'true' } },
          0,
        ] as const,
    ),
    [{ ...PDU, parameters: { ...PDU.parameters, pcmk_query_power: 'false' } }, 0],
    [{ ...PDU, isUnfencing: true }, 0],
    [device('pdu'), 0],
  ] as const;
  for (const [each, count] of cases) {
    const monitor = new Monitor({ config: fencing([each]) });
    monitor.run(119_000);
    t.same(
      monitor.queries.map(({ action, target }) => `${action} ${target}`),
      Array(count).fill('status hatwo'),
      JSON.stringify(each),
    );
  }
  t.same(
    new Monitor({ config: { ...fencing([PDU]), powerQueries: 'none' } }).effects,
    [],
    'without fencing',
  );
  t.end();
});

void t.test(
  'no query starts on a device that the fencer is using, or for a node that is down',
  (t) => {
    const monitor = new Monitor();
    monitor.send({ kind: 'fencing', devices: ['pdu'], targets: [] });
    monitor.lose();
    monitor.send({ kind: 'down', target: HATWO });
    monitor.send({ kind: 'fencing', devices: [], targets: [] });
    monitor.run(60_000);
    t.equal(monitor.queries.length, 1);
    t.same(monitor.effects.at(-1), { kind: 'watch-peers', peers: [] });
    t.end();
  },
);

void t.test(
  'a denied login is repeated at once only if the device is reconfigured or passes a drill',
  (t) => {
    const monitor = new Monitor();
    monitor.responses.set('pdu hatwo', { code: 1, output: 'login denied: unknown user' });
    monitor.run(60_000);
    monitor.send({ kind: 'configure', config: fencing([PDU, device('other')]) });
    t.equal(monitor.queries.length, 2);
    monitor.send({
      kind: 'configure',
      config: fencing([device('pdu', { ...PDU.parameters, password: 'new' })]),
    });
    monitor.run(50_000);
    t.equal(monitor.queries.length, 3);
    monitor.send({ kind: 'logged-in', devices: ['pdu'] });
    t.equal(monitor.queries.length, 4);
    t.end();
  },
);

void t.test(
  'a device that reports a running node as off gives no evidence until it is drilled',
  (t) => {
    const monitor = new Monitor();
    monitor.responses.set('pdu hatwo', OFF);
    monitor.run(60_000);
    t.match(powerMonitorStatus(monitor.state)[0]?.errors, [
      /^pdu reports that hatwo is off, but hatwo is running; check pcmk_host_map="haone:1;hatwo:2/,
    ]);
    t.equal(monitor.notes('power-misreported').length, 1);
    monitor.responses.set('pdu hatwo', ON);
    monitor.run(10_000);
    t.same(powerMonitorStatus(monitor.state)[0]?.errors, []);
    const next = new Monitor({ stored: monitor.stored() });
    next.lose();
    t.match(
      next.verdict(),
      /has reported hatwo as off while it was running/,
      'also after a restart',
    );
    drill(monitor, 0, 'second');
    t.equal(evidenceOf(monitor), 'verified');
    t.end();
  },
);

void t.test('switching off one supply during fencing is not a wrong report', (t) => {
  const monitor = new Monitor();
  monitor.send({ kind: 'fencing', devices: [], targets: [HATWO] });
  monitor.responses.set('pdu hatwo', OFF);
  monitor.run(60_000);
  t.same(monitor.notes('power-misreported'), []);
  t.end();
});

void t.test('a drill verifies a level only if it ends the node, and the node reboots', (t) => {
  const cases = [
    [0, 'second', 'verified', 'the node falls silent and reboots'],
    [0, 'first', 'unverified', 'it does not reboot'],
    [undefined, 'second', 'unverified', 'it keeps responding, and is rebooted later'],
    [-2000, 'second', 'unverified', 'it was silent before the command'],
  ] as const;
  for (const [silentAtMs, bootId, expected, why] of cases) {
    const monitor = new Monitor({ isDrilled: false });
    drill(monitor, silentAtMs, bootId);
    t.equal(evidenceOf(monitor), expected, why);
    t.equal(evidenceOf(new Monitor({ stored: monitor.stored() })), expected, 'after a restart');
  }
  const rewired = new Monitor();
  drill(rewired, undefined, 'first');
  t.equal(evidenceOf(rewired), 'unverified', 'a failed drill withdraws the verification');
  t.end();
});

void t.test('a verification applies to the parameters that select the outlet', (t) => {
  const cases = [
    [{ pcmk_host_map: 'haone:1;hatwo:5' }, 'unverified'],
    [{ ip: '10.0.0.10' }, 'unverified'],
    [
      {
        pcmk_host_map: 'haone:7;hatwo:2',
        community: 'new',
        pcmk_delay_base: '5s',
        login_timeout: '9',
      },
      'verified',
    ],
  ] as const;
  for (const [change, expected] of cases) {
    const monitor = new Monitor();
    monitor.send({
      kind: 'configure',
      config: fencing([device('pdu', { ...PDU.parameters, ...change })]),
    });
    monitor.run(100);
    t.equal(evidenceOf(monitor), expected, JSON.stringify(change));
  }
  for (const stored of ['', 'null', '{"verified":7}', '{"verified":[],"distr'])
    t.equal(evidenceOf(new Monitor({ stored })), 'unverified', `damaged records: ${stored}`);
  t.end();
});

void t.test('after a denied login, the queries resume slowly enough to avoid a lockout', (t) => {
  const monitor = new Monitor();
  const counts: number[] = [];
  monitor.responses.set('pdu hatwo', { code: 1, output: 'login denied' });
  for (const minutes of [1, 1, 5, 20]) {
    monitor.run(minutes * 60_000);
    counts.push(monitor.queries.length);
  }
  t.same(counts, [2, 3, 4, 4]);
  monitor.responses.set('pdu hatwo', { code: 0 });
  monitor.run(6 * 60_000);
  t.ok(monitor.queries.length > 10, 'one success restores the usual interval');
  t.end();
});
