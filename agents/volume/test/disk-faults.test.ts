/** Tests the agent with disks that fail or hang. */
import { OCF } from '@holdfast/agent';
import { readRecording } from '@holdfast/drbd/test/recordings.js';
import t from 'tap';
import { RecordedNode } from './recorded-node.ts';

const FAILED = '05-secondary-disk-failed';
const HANGS = '14-primary-disk-hangs';
const UP = 'drbdadm up shop';
const DOWN = 'drbdsetup down shop';
const DETACH = 'drbdsetup detach 0 --force';
const DISCONNECT = 'drbdadm disconnect --force shop';
const LOST = { code: OCF.ok, warnings: /crm volume replace-disk shop --node n2/ };
const [REFUSED, , , UNREADABLE] = readRecording('12-stopping-a-diskless-secondary.n2').map(
  ({ code, output }) => ({ code, stderr: output }),
);

void t.test('a primary without a disk hands over, and stays up', async (t) => {
  const node = new RecordedNode('n2', '04-primary-disk-failed');
  t.match(await node.monitor(), { ...LOST, code: OCF.promoted });
  t.equal(node.score, undefined);
  await node.perform('demote');
  t.match(await node.monitor(2), LOST);
  t.same(node.changes, []);
});

void t.test('a refused stop disconnects by force, even without drbd.conf', async (t) => {
  for (const force of [DISCONNECT, 'drbdsetup disconnect shop 0 --force']) {
    const node = new RecordedNode('n2', FAILED);
    t.match(await node.monitor(), LOST);
    node.answer = (line) => {
      if (line.startsWith('drbdadm') && force !== DISCONNECT) return { code: 10 };
      return line === DOWN && !node.changes.includes(force) ? REFUSED : undefined;
    };
    t.same([(await node.perform('stop')).code, node.isUp], [OCF.ok, false]);
  }
});

void t.test(
  'a failed disk is not attached after a reboot, until an administrator attaches it',
  async (t) => {
    const node = new RecordedNode('n2', FAILED);
    await node.monitor();
    node.isUp = false;
    t.match(await node.monitor(), LOST, 'DRBD can be taken down for a repair');
    node.reboot();
    t.match(await node.perform('monitor'), { code: OCF.notRunning });
    t.match(await node.perform('start'), { code: OCF.ok });
    t.match(await node.monitor(10), LOST);
    t.same([node.changes, node.report, node.isSuperseded], [[], 'failed', true]);
    await node.perform('stop');
    t.match(await node.perform('monitor'), { code: OCF.notRunning });
    await node.perform('start');
    Object.assign(node, { isUp: true, fields: { 'disk-state': 'UpToDate' } });
    await node.monitor();
    t.same([node.score, node.report, node.isSuperseded], ['10000', undefined, false]);
    node.reboot();
    await node.perform('start');
    t.ok(node.isUp);
  },
);

void t.test('the last good copy is attached again, ever more rarely', async (t) => {
  const node = new RecordedNode('n2', FAILED);
  node.fields = { 'peer-role': 'Secondary', 'peer-disk-state': 'Diskless' };
  node.answer = (line) => (line === UP ? UNREADABLE : undefined);
  t.match(await node.monitor(30), LOST);
  t.equal(node.changes.filter((line) => line === UP).length, 2);
  node.answer = () => undefined;
  node.fields['disk-state'] = 'UpToDate';
  await node.monitor(15);
  t.equal(node.score, '10000');
});

void t.test(
  'a disk that is unusable at the start is tried once if the peer can serve',
  async (t) => {
    const hang = (node: RecordedNode) => {
      void node.host.sleep(60_000);
      return { code: undefined, failure: 'drbdadm did not finish' };
    };
    for (const fault of [
      () => UNREADABLE,
      () => ({ code: 1, stderr: 'No valid meta data found' }),
      hang,
    ]) {
      const node = new RecordedNode('n2', '01-in-sync');
      node.reboot();
      node.host.nodeAttributes.set('master-disk', new Map([['n1', '10000']]));
      node.answer = (line) => (line === UP ? fault(node) : undefined);
      t.match(await node.perform('start'), { code: OCF.ok });
      t.match(await node.monitor(8), LOST);
      t.same(node.changes, fault === hang ? [UP] : [UP, DOWN]);
    }
  },
);

void t.test(
  'a device that appears late is attached, and other errors fail the start',
  async (t) => {
    const node = new RecordedNode('n2', '01-in-sync');
    node.reboot();
    const stderr = 'open(/dev/mapper/d1) failed: No such file or directory';
    node.answer = (line) =>
      line === UP || line.startsWith('test -e /dev') ? { code: 1, stderr } : undefined;
    await node.perform('start');
    t.equal(node.report, undefined, 'the peer waits at first');
    await node.monitor(8);
    t.same([node.changes, node.report], [[UP, DOWN], 'failed']);
    node.answer = () => undefined;
    await node.monitor();
    t.equal(node.score, '10000');
    node.reboot();
    node.answer = (line) =>
      line === UP ? { code: 20, stderr: 'Failed to modprobe drbd' } : undefined;
    t.match(await node.perform('start'), { code: OCF.error });
    t.equal(node.changes.at(-1), DOWN, 'no diskless device is left behind');
  },
);

void t.test('a stop leaves a secondary that hangs, or that the primary depends on', async (t) => {
  const hung = ['UpToDate', 'Failed'].map((disk) =>
    Object.assign(new RecordedNode('n2', HANGS), {
      fields: { 'lower-pending': 1, 'disk-state': disk },
    }),
  );
  for (const node of [...hung, new RecordedNode('n1', '04-primary-disk-failed')]) {
    await node.monitor(2);
    await node.host.sleep(10_000);
    const codes = [];
    for (const task of ['stop', 'monitor', 'start', 'monitor'])
      codes.push((await node.perform(task)).code);
    t.same([codes, node.changes], [[OCF.ok, OCF.notRunning, OCF.ok, OCF.ok], []]);
  }
});

void t.test("a primary's disk that hangs is reported, and then detached", async (t) => {
  const node = new RecordedNode('n1', HANGS);
  t.notMatch(await node.monitor(2), { warnings: /stalled/ });
  t.match(await node.monitor(3), { code: OCF.promoted, warnings: /disk-stalled/ });
  t.same([node.changes, node.score, node.report], [[], '10000', 'waiting']);
  await node.monitor();
  node.parameters = { CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'start' };
  await node.perform('notify');
  t.same([node.changes, node.score], [[DETACH], undefined]);
  node.fields['disk-state'] = 'Failed';
  t.match(await node.monitor(), { warnings: /reboot n1/ });
  node.reboot();
  await node.perform('start');
  t.same(node.changes, [DETACH]);
});

void t.test('a slow disk, a resynchronization and a suspension are not stalls', async (t) => {
  for (const fieldsAt of [
    (step: number) => ({ written: step }),
    (step: number) => ({ read: step }),
    (step: number) => ({ 'lower-pending': 100 - step }),
    (step: number) => ({ 'replication-state': 'SyncTarget', 'out-of-sync': 100 - step }),
    () => ({ suspended: true, 'suspended-fencing': true }),
  ]) {
    const node = new RecordedNode('n1', HANGS);
    let warnings = '';
    for (let step = 0; step < 7; step += 1) {
      node.fields = fieldsAt(step);
      warnings += (await node.monitor()).warnings;
    }
    t.same([warnings.includes('stalled'), node.changes], [false, []]);
  }
});

void t.test('a disk that hangs is kept unless the other copy is good', async (t) => {
  for (const { report = '', ...settings } of [
    { fields: { 'peer-disk-state': 'Inconsistent' } },
    { fields: { 'connection-state': 'Connecting' } },
    { fields: { pending: 3 } },
    { parameters: { disk_timeout: '0' } },
    { report: 'stalled' },
  ]) {
    const node = new RecordedNode('n1', HANGS);
    Object.assign(node, settings);
    node.setPeerReport(report);
    t.match(await node.monitor(8), { code: OCF.promoted, warnings: /disk-stalled/ });
    t.same([node.changes, node.score], [[], '10000']);
  }
});

void t.test('an idle standby tests its disk for a primary that is waiting', async (t) => {
  const node = new RecordedNode('n2', HANGS);
  node.setPeerReport('waiting');
  await node.monitor();
  t.equal(node.report, 'working');
  node.answer = (line) => (line.startsWith('flock ') ? { code: 75 } : undefined);
  await node.monitor();
  t.equal(node.report, 'stalled');
});

void t.test(
  'the primary drops a standby that hangs, which cannot take over until it recovers',
  async (t) => {
    const standby = new RecordedNode('n2', HANGS);
    standby.fields = { 'lower-pending': 3 };
    t.match(await standby.monitor(8), { code: OCF.ok, warnings: /disk-stalled/ });
    t.same([standby.changes, standby.score, standby.report], [[], undefined, 'stalled']);
    standby.fields = {};
    await standby.monitor();
    t.equal(standby.score, '10000');
    for (const queued of [0, 3]) {
      const primary = new RecordedNode('n1', HANGS);
      primary.fields = { 'lower-pending': queued, pending: 3 };
      primary.setPeerReport('stalled');
      await primary.monitor(6);
      primary.fields = { 'lower-pending': 0, 'connection-state': 'StandAlone' };
      await primary.monitor(2);
      t.same([primary.changes, primary.score], [[DISCONNECT, 'drbdadm connect shop'], '10000']);
    }
  },
);

void t.test("a standby's disk that keeps hanging is detached once it responds", async (t) => {
  const dropped = { 'lower-pending': 3, 'connection-state': 'Connecting' };
  for (const { isDetached = false, during = dropped, after = {}, pauseMs = 0, report = '' } of [
    { isDetached: true },
    { during: { ...dropped, 'connection-state': 'Connected' } },
    { after: { 'peer-disk-state': 'Diskless' } },
    { pauseMs: 40 * 60_000 },
    { report: 'waiting' },
  ]) {
    const node = new RecordedNode('n2', HANGS);
    for (let hang = 0; hang < 3; hang += 1) {
      await node.host.sleep(pauseMs);
      node.fields = during;
      await node.monitor(4);
      t.same(node.changes, []);
      node.fields = after;
      node.setPeerReport(report);
      await node.monitor(2);
    }
    t.same(node.changes, isDetached ? ['drbdsetup detach 0'] : []);
  }
});

void t.test('a start attaches a disk that was replaced by hand', async (t) => {
  const node = new RecordedNode('n2', FAILED);
  await node.monitor();
  node.reboot();
  node.answer = (line) =>
    line.includes('get-gi') ? `0000000000000004${':0000000000000000'.repeat(3)}:0\n` : undefined;
  await node.perform('start');
  t.same(node.changes, [UP]);
});

void t.test('a start does not read the metadata of a failed disk that hangs', async (t) => {
  const node = new RecordedNode('n2', FAILED);
  await node.monitor();
  node.reboot();
  node.answer = (line) => (line.startsWith('flock ') ? { code: 75 } : undefined);
  t.match(await node.perform('start'), { code: OCF.ok });
  t.same([node.changes, node.host.commands.filter((line) => line.includes('get-gi'))], [[], []]);
});

void t.test('reads that complete do not hide writes that hang', async (t) => {
  const node = new RecordedNode('n1', HANGS);
  const read = (path: string) =>
    path === '/sys/block/drbd0/inflight' ? '       1        3\n' : undefined;
  Object.assign(node.host, { system: { read, readLink: () => undefined, list: () => [] } });
  for (let step = 0; step < 6; step += 1) {
    node.fields = { read: step, 'lower-pending': 3 + (step % 2) };
    await node.monitor();
  }
  t.same(node.changes, [DETACH]);
});

void t.test(
  'a copy in doubt replaces a bad peer only if its own disk has not failed too',
  async (t) => {
    for (const [report, hadFailed] of [
      ['stalled', false],
      ['failed', false],
      ['failed', true],
    ] as const) {
      const node = new RecordedNode('n2', FAILED);
      node.answer = (line) => (line.includes('self::clone') ? '<clone id="disks"/>' : undefined);
      node.fields = { 'connection-state': 'Connecting', 'peer-role': 'Unknown' };
      if (hadFailed) await node.monitor();
      node.fields['disk-state'] = 'Consistent';
      node.setPeerReport(report);
      await node.monitor();
      t.same([node.isUp, node.score], [true, hadFailed ? undefined : '1000']);
    }
  },
);

void t.test('the target of a resynchronization reports no stall, and stops', async (t) => {
  const node = new RecordedNode('n2', '08-resync-after-resize');
  t.notMatch(await node.monitor(3), { warnings: /stalled/ });
  await node.perform('stop');
  t.same(node.changes, [DOWN]);
});

void t.test(
  'a start skips a disk whose test read hangs, but not if flock is missing',
  async (t) => {
    for (const readMs of [60_000, 0]) {
      const node = new RecordedNode('n2', '01-in-sync');
      node.reboot();
      node.answer = (line) => {
        if (!line.startsWith('flock ')) return undefined;
        void node.host.sleep(readMs);
        return { code: undefined };
      };
      t.same([(await node.perform('start')).code, node.changes], [OCF.ok, readMs > 0 ? [] : [UP]]);
    }
  },
);
