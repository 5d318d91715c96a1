import { epochMs } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import { ask, pass } from '@holdfast/node/test/support/cluster.js';
import {
  locationXml,
  primitiveXml,
  startDesign,
} from '@holdfast/node/test/support/failing-resources.js';
import { readClusterStatus } from '@holdfast/status';
import { type HostInterface, observeGuestLink } from '@holdfast/recovery';
import t from 'tap';
import { withGuestTimes } from '#src/rehearsal/migration.js';
import { designOf, servedPair } from './support/served-pair.ts';

const OPERATIONS =
  '<op id="s" name="start" interval="0" timeout="3min"/><op id="t" name="migrate_to" interval="0" timeout="1h"/>';
const GUEST = {
  hasAddress: false,
  members: primitiveXml('web').replace('dummy', 'vm').replace('<operations>', `$&${OPERATIONS}`),
  meta: { 'allow-migrate': 'true' },
};
const CHECKED = { ...GUEST, meta: { ...GUEST.meta, 'service-check': 'http://192.0.2.10/' } };
const MOVED = { ...CHECKED, constraints: locationXml('site', 'b', 'INFINITY') };

void t.test('a pulled cable migrates a guest', (t) => {
  const pair = servedPair(GUEST);
  pair.unplugged.add('a');
  pair.pass(2000);
  t.same([pair.starts, pair.arrivals], ['a', 'b']);
  t.end();
});

void t.test("only the uplinks of a guest's bridges count", (t) => {
  const flags = ['LOWER_UP'];
  const bridge = { ifname: 'br0', flags, linkinfo: { info_kind: 'bridge' } };
  const port = (ifname: string, kind: string, state: string): HostInterface => ({
    ...{ ifname, flags, master: 'br0' },
    linkinfo: { info_kind: kind, info_slave_kind: 'bridge', info_slave_data: { state } },
  });
  const isolated = [bridge, port('vnet0', 'tun', 'forwarding')];
  const up = observeGuestLink([...isolated, port('eth1', '', 'forwarding')], ['br0'], undefined);
  t.equal(up?.condition, 'up');
  t.equal(
    observeGuestLink([...isolated, port('eth1', '', 'disabled')], ['br0'], undefined)?.condition,
    'no-link',
  );
  t.equal(observeGuestLink(isolated, ['br0'], undefined), undefined);
  t.equal(observeGuestLink(isolated, ['br0'], up)?.condition, 'no-link');
  t.end();
});

void t.test(
  'a guest is checked after a migration, and every boot gets the whole start timeout',
  (t) => {
    const pair = servedPair(CHECKED);
    pair.configure(MOVED);
    pair.pass(10_000);
    pair.respond = () => 'refused';
    pair.pass(170_000);
    t.same([pair.starts, pair.arrivals], ['aa', 'b']);
    t.has(
      pair.records.get('b'),
      [{ clientFailure: null }],
      'the standby reports nothing during the boot',
    );
    pair.pass(200_000, 10_000);
    t.equal(pair.starts, 'aab');
    t.end();
  },
);

void t.test('a check that has never passed does not restart a guest after a migration', (t) => {
  const pair = servedPair(GUEST);
  pair.respond = () => 'refused';
  for (const site of [CHECKED, MOVED]) {
    pair.configure(site);
    pair.pass(300_000, 30_000);
  }
  t.same([pair.starts, pair.arrivals], ['a', 'b']);
  t.end();
});

void t.test('the outage of a guest is reported while it still has time to reboot', (t) => {
  const meta = { ...CHECKED.meta, 'service-check-timeout': '5min' };
  const pair = servedPair({ ...GUEST, meta });
  pair.respond = () => 'refused';
  pair.pass(40_000);
  t.has(pair.records.get('a'), [{ isPassing: false, failure: 'refused', recoveries: 0 }]);
  pair.respond = () => undefined;
  pair.pass(15_000);
  t.has(pair.records.get('a'), [{ isPassing: true, failure: null }]);
  t.equal(pair.starts, 'a');
  t.end();
});

void t.test('a rehearsal allows for the migration or the boot', (t) => {
  const request = {
    user: '',
    powerCycle: false,
    checks: [],
    timeoutMs: 1,
    checkTimeoutMs: 1,
    isScheduled: false,
  };
  const moves = [{ resource: 'site', task: 'start', to: 'b' }] as const;
  const round = { node: 'a', peer: 'b', moves, checks: [], devices: [], remaining: [] };
  for (const [meta, timeoutMs, checkTimeoutMs] of [
    [GUEST.meta, 3_600_001, 1],
    [{}, 1, 180_000],
  ] as const) {
    const { controller } = startDesign(designOf({ ...GUEST, meta })).a.machine;
    const cluster = readClusterStatus(cibSnapshot(controller), epochMs(0));
    t.has(withGuestTimes(request, cluster, [round]), { timeoutMs, checkTimeoutMs });
  }
  t.end();
});

void t.test('a migration during a shutdown ends before shutdown-escalation', (t) => {
  const { c, a } = startDesign(designOf(GUEST));
  ask(c, a, { kind: 'stop' });
  pass(c, 1000);
  t.equal(Math.round(Number(a.told.get('web migrate_to')?.['CRM_meta_timeout']) / 60_000), 15);
  t.end();
});
