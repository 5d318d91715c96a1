/** Tests `crm volume verify` against the recorded states of DRBD 9. */
import { verifyOnSchedule } from '#src/workloads/volume/maintenance/verify.js';
import t from 'tap';
import { statusOf, VOLUME_KIB, volumeNodes } from '../support/volume-nodes.js';

/** In this state, n2 is the primary. */
const DIFFERENT = '03-verify-found-differences';
const VERIFYING = { 'replication-state': 'VerifyS' };

function standby(read: number, fields: object = {}): string {
  return statusOf('n2', '01-in-sync', { read, ...fields });
}

void t.test('only a complete comparison without differences succeeds', async (t) => {
  const { n2, effects, run, log } = await volumeNodes(t, '01-in-sync');
  const rows = [
    [0, standby(VOLUME_KIB), { code: 0, out: /identical/ }],
    [2 ** 31 - 100, standby(VOLUME_KIB - 100), { code: 0, out: /identical/ }],
    [
      0,
      standby(VOLUME_KIB, { 'out-of-sync': 4 }),
      { code: 1, out: /differ in 4 KiB[^]*--repair-from/ },
    ],
    [0, standby(VOLUME_KIB / 2), { code: 1, err: /incomplete: DRBD stopped after 32 MiB/ }],
    [VOLUME_KIB, standby(8), { code: 1, err: /incomplete/ }],
    [0, standby(VOLUME_KIB, { 'connection-state': 'Connecting' }), { code: 1, err: /incomplete/ }],
  ] as const;
  for (const [before, end, expected] of rows) {
    n2.statuses = [standby(before)];
    effects.set('verify', () => (n2.statuses = [standby(before + 4, VERIFYING), end]));
    t.match(await run('verify'), expected);
    t.same(log.splice(0), ['n2: drbdadm -- --start=0 verify shop/0']);
  }
});

void t.test('no comparison is started if one is running or none is possible', async (t) => {
  const { n2, run, log, enter } = await volumeNodes(t, '01-in-sync');
  t.match(await run('verify shop --dry-run'), { code: 0, out: /dry run/ });
  n2.statuses = [standby(0, VERIFYING), standby(VOLUME_KIB)];
  t.match(await run('verify shop'), { code: 0, out: /already running[^]*identical/ });
  n2.facts['algorithm'] = '';
  t.match(await run('verify shop'), { code: 1, err: /crm volume secure shop/ });
  t.match(await run('verify shoe'), { code: 1, err: /known resources: shop/ });
  t.match(await run('verify --repair-from n1'), { err: /needs a RESOURCE/ });
  for (const state of ['05-secondary-disk-failed', '08-resync-after-resize', '11-split-brain']) {
    enter(state);
    t.match(await run('verify shop --repair-from n2 --yes'), {
      code: 1,
      err: /cannot be compared/,
    });
  }
  t.same(log, []);
});

void t.test("exactly one node's timer compares a volume", async (t) => {
  const { shell, n1, n2, log, enter } = await volumeNodes(t, '01-in-sync');
  const request = { resource: undefined, yes: false, dryRun: false };
  const fire = () =>
    Promise.all([n1, n2].map((node) => verifyOnSchedule(shell.place.shell, node, request)));
  for (const [primary, expected] of [
    [n1, 'n2'],
    [n2, 'n1'],
    [undefined, 'n1'],
  ] as const) {
    const roleOf = (node: object): string => (node === primary ? 'Primary' : 'Secondary');
    for (const node of [n1, n2]) {
      const roles = { role: roleOf(node), 'peer-role': roleOf(node === n1 ? n2 : n1) };
      node.statuses = [0, VOLUME_KIB].map((read) =>
        statusOf(node.name, '01-in-sync', { ...roles, read }),
      );
    }
    t.same(await fire(), [0, 0]);
    t.same(log.splice(0), [`${expected}: drbdadm -- --start=0 verify shop/0`]);
  }
  enter('10-link-cut-resumed');
  t.same([await fire(), log], [[1, 1], []]);
});

void t.test('a repair copies as little as the version of DRBD allows', async (t) => {
  const { n1, effects, run, log, enter } = await volumeNodes(t, DIFFERENT);
  effects.set('drbdadm', () => {
    enter('01-in-sync');
  });
  const rows = [
    ['9.2.12', /^$/, 'invalidate --reset-bitmap=no shop/0'],
    ['9.0.9', /whole disk/, 'invalidate shop/0'],
    ['8.4.11', /^$/, 'disconnect shop', 'connect shop'],
  ] as const;
  for (const [version, err, ...commands] of rows) {
    enter(DIFFERENT);
    n1.facts['version'] = version;
    t.match(await run('verify shop --repair-from n2'), { err: /add --yes/ });
    t.match(await run('verify shop --repair-from n2 --yes'), { code: 0, err });
    t.same(
      log.splice(0).slice(1),
      commands.map((command) => `n1: drbdadm ${command}`),
    );
  }
});

void t.test('a primary is overwritten only after the service has left it', async (t) => {
  const { n1, n2, effects, run, log, enter, setCluster } = await volumeNodes(t, DIFFERENT);
  const repair = 'verify shop --repair-from n1 --yes';
  const move = 'crm resource move db n1 --until-done';
  setCluster({ promoted: 'hatwo', peerAttribute: 'standby' });
  t.match(await run(repair), { code: 1, err: /cannot move it to n1/ });
  setCluster({ promoted: 'haone' });
  t.match(await run(repair), { code: 1, err: /nothing was overwritten/ });
  t.same(log.splice(0), [move]);
  effects.set('move', () => {
    for (const node of [n1, n2])
      node.statuses = [statusOf(node.name, '01-in-sync', { 'out-of-sync': 1024 })];
  });
  effects.set('invalidate', () => {
    enter('01-in-sync');
  });
  t.match(await run(repair), { code: 0, err: /service is interrupted/ });
  t.matchOnly(log, [move, /n2: drbdadm role/, /n2: drbdadm invalidate/]);
});

void t.test('an interrupted repair is completed', async (t) => {
  const { n2, effects, run, log, enter } = await volumeNodes(t, '10-link-cut-resumed');
  n2.statuses = [standby(0, { 'connection-state': 'StandAlone', 'disk-state': 'Outdated' })];
  effects.set('connect', () => {
    enter('01-in-sync');
  });
  t.match(await run('verify shop --repair-from n1 --yes'), { code: 0 });
  enter('08-resync-after-resize', '01-in-sync');
  t.match(await run('verify shop --repair-from n1'), { code: 0, out: /in sync/ });
  t.same(log, ['n2: drbdadm connect shop']);
});
