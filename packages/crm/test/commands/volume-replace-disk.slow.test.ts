/** Tests `crm volume replace-disk` against the recorded states of DRBD 9. */
import t from 'tap';
import { MIB } from '../support/recipe-facts.js';
import { statusOf, volumeNodes, type VolumeNodes } from '../support/volume-nodes.js';

const REPLACE = 'replace-disk shop --node n2 --disk /dev/sdc';
const FAILED = '05-secondary-disk-failed';

function withEffects(nodes: VolumeNodes): VolumeNodes {
  const attach = (): void => {
    nodes.n2.facts['attached'] = '/dev/sdc';
    nodes.enter('01-in-sync');
    nodes.n1.statuses.unshift(statusOf('n1', '08-resync-after-resize'));
  };
  nodes.effects.set('attach', attach).set('adjust', attach);
  nodes.effects.set('detach', () => {
    nodes.enter(FAILED);
  });
  return nodes;
}

void t.test('each step runs once, wherever the command is interrupted', async (t) => {
  for (const stepsLeft of [0, 1, 2, 3]) {
    const nodes = Object.assign(withEffects(await volumeNodes(t, '01-in-sync')), { stepsLeft });
    t.match(await nodes.run(`${REPLACE} --dry-run`), { code: 0, err: /the only current copy/ });
    t.match(await nodes.run(`${REPLACE} --yes`), { code: 1, err: /run the command again/ });
    t.match(await nodes.run(`${REPLACE} --yes`), { code: 0, out: /19%.*1m6s[^]*in sync/ });
    t.match(await nodes.run(REPLACE), { code: 0, out: /already uses/ });
    t.same(nodes.log, [
      'n2: drbdadm detach shop/0',
      'n2: write /etc/drbd.d/shop.res',
      'n1: write /etc/drbd.d/shop.res',
      'n2: drbdadm create-md --force shop/0',
      'n2: drbdadm attach shop/0',
      'n2: rm -f /var/lib/holdfast-volumes/shop.failed',
    ]);
    t.match(nodes.n1.file, /on n1 \{[^}]*mapper\/d1.*on n2 \{[^}]*by-id\/new/s);
  }
});

void t.test('a copy that may have unique data is never given up', async (t) => {
  const nodes = await volumeNodes(t, FAILED);
  const rows = [
    [FAILED, 'n1', /n1 may have the only good copy/],
    ['04-primary-disk-failed', 'n1', /n1 may have the only good copy/],
    ['08-resync-after-resize', 'n1', /is Inconsistent on n2/],
    ['03-verify-found-differences', 'n1', /first run crm volume verify/],
    ['09-link-cut-suspended', 'n2', /is suspended/],
    ['10-link-cut-resumed', 'n1', /n1 may have/],
    ['11-split-brain', 'n2', /n2 may have data that n1 lacks/],
    [FAILED, 'n3', /unknown node n3/],
    [FAILED, 'n2 --volume 1', /no volume 1; use --volume 0/],
  ] as const;
  for (const [state, node, err] of rows) {
    nodes.enter(state);
    t.match(await nodes.run(`replace-disk shop --yes --node ${node}`), { code: 1, err }, state);
  }
  nodes.n2.statuses = [statusOf('n2', FAILED, { 'disk-state': 'Failed' })];
  t.match(await nodes.run(`${REPLACE} --yes`), { code: 1, err: /reboot n2/ });
  nodes.enter(FAILED);
  nodes.n1.statuses = [statusOf('n1', FAILED, { role: 'Secondary' })];
  t.match(await nodes.run(`${REPLACE} --yes`), { code: 1, err: /may be stale/ });
  nodes.enter('11-split-brain');
  nodes.n2.statuses = ['[]'];
  t.match(await nodes.run(`${REPLACE} --yes`), { code: 1, err: /run drbdadm connect shop/ });
  t.same(nodes.log, []);
});

void t.test('the other copy is checked again after the confirmation', async (t) => {
  for (const state of ['01-in-sync', FAILED]) {
    const confirm = (): Promise<boolean> => {
      nodes.n1.statuses = [statusOf('n1', state, { 'disk-state': 'Diskless' })];
      return Promise.resolve(true);
    };
    const nodes = await volumeNodes(t, state, { confirm });
    t.match(await nodes.run(REPLACE), { code: 1, err: /only good copy/ });
    t.same(nodes.log, []);
  }
});

void t.test('an unsuitable disk is refused', async (t) => {
  const rows = [
    [{ size: 64 * MIB - 4096 }, /4 KiB too little/],
    [{ sector: 4096 }, /sector size/],
    [{ block: '/dev/sdc disk /home' }, /is mounted on \/home/],
    [{ fstab: '/dev/sdc /home ext4 defaults' }, /fstab uses the disk/],
    [{ taken: '/dev/sdc' }, /belongs to another DRBD volume/],
    [{ generation: '' }, /cannot be read/],
    [{ device: '' }, /not a block device/],
    [{ metadata: 'flexible' }, /external metadata/],
    [{ signature: 'ext4,,photos' }, /add --overwrite n2:ext4:photos/],
    [{ signature: 'drbd,,', configured: '/dev/sdc' }, /add --overwrite n2:drbd/],
  ] as const;
  for (const [facts, err] of rows) {
    const { n2, run, log } = await volumeNodes(t, '01-in-sync');
    Object.assign(n2.facts, { attached: '/dev/dm-0' }, facts);
    t.match({ ...(await run(`${REPLACE} --yes`)), log }, { err, log: [] });
  }
});

void t.test('a disk of the old size fits, although the other node has a larger one', async (t) => {
  const { n1, run } = await volumeNodes(t, FAILED);
  n1.facts['size'] = 128 * MIB;
  t.match(await run(`${REPLACE} --dry-run`), { code: 0 });
});

void t.test('old metadata is removed before a file names the disk', async (t) => {
  const { n2, run, log } = withEffects(await volumeNodes(t, FAILED));
  n2.facts['signature'] = 'drbd,,';
  t.match(await run(`${REPLACE} --yes --no-wait --overwrite n2:drbd:3:drbd-3`), { code: 0 });
  t.match(log, [/n2: wipefs .* drbd/, /n2: write/]);
});

void t.test('a copy that is down is brought up, if the other one is promoted', async (t) => {
  const { n1, n2, run, log } = withEffects(await volumeNodes(t, FAILED));
  n2.statuses = [statusOf('n2', '13-new-disk')];
  n1.statuses = [statusOf('n1', '10-link-cut-resumed', { role: 'Secondary' })];
  t.match(await run(`${REPLACE} --yes`), { code: 1, err: /start the service there first/ });
  n1.statuses = [statusOf('n1', '10-link-cut-resumed')];
  t.match(await run(`${REPLACE} --yes`), { code: 0 });
  t.match(log, [/"isSuperseded":true/, /n2: write/]);
  t.match(log.slice(-2), ['n2: drbdadm adjust shop', /rm -f/]);
});

void t.test('the wait ends if the source loses its disk', async (t) => {
  const { n1, run, effects } = await volumeNodes(t, FAILED);
  effects.set('attach', () => {
    n1.statuses = [statusOf('n1', '08-resync-after-resize', { 'disk-state': 'Diskless' })];
  });
  t.match(await run(`${REPLACE} --yes`), { code: 1, err: /synchronization has stopped/ });
});

void t.test('a primary keeps its working disk until the service has moved', async (t) => {
  const nodes = Object.assign(await volumeNodes(t, '01-in-sync'), { stepsLeft: 0 });
  t.match(await nodes.run('replace-disk shop --node n1 --disk /dev/sdc --yes'), {
    code: 1,
    err: /crm resource move db n2 --until-done failed/,
  });
  t.same(nodes.log, []);
});

void t.test('an edit of the resource file during the prompt is kept', async (t) => {
  const confirm = (): Promise<boolean> => {
    nodes.n1.file += '# edited\n';
    return Promise.resolve(true);
  };
  const nodes = await volumeNodes(t, FAILED, { confirm });
  t.match(await nodes.run(`${REPLACE} --no-wait`), { code: 0 });
  t.match(nodes.n1.file, /by-id\/new.*# edited/s);
});

void t.test('a file that cannot be edited is accepted once it names the disk', async (t) => {
  const { n2, run } = await volumeNodes(t, FAILED);
  n2.file = n2.file.replace('on n2 {', 'on n2 spare {');
  t.match(await run(`${REPLACE} --dry-run`), { code: 1, err: /on both nodes yourself/ });
  n2.file = n2.file.replaceAll('/dev/mapper/d1', '/dev/disk/by-id/new');
  t.match(await run(`${REPLACE} --dry-run`), { code: 0 });
});
