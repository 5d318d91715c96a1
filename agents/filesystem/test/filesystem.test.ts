import type { Outcome } from '@holdfast/agent';
import { agent } from '@holdfast/filesystem';
import t from 'tap';
import { readMounts } from '@holdfast/base';
import { type FakeMounts, fakeMounts } from './fake-mounts.js';

const GIVEN = { device: '/dev/drbd0', directory: '/srv/data' };

function ask(
  { host }: FakeMounts,
  task: string,
  more: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  return agent.perform({ task, resource: 'data', parameters: { ...GIVEN, ...more } }, host);
}

void t.test(
  'start checks and mounts the filesystem, stop unmounts it, and both are idempotent',
  async (t) => {
    const fake = fakeMounts();
    t.match(await ask(fake, 'monitor'), { code: 7 });
    t.match(await ask(fake, 'stop'), { code: 0 }, 'stop succeeds if nothing is mounted');
    t.match(await ask(fake, 'start', { options: 'noatime' }), { code: 0 });
    t.equal(fake.mountedOn('/srv/data'), '/dev/drbd0');
    t.same(fake.host.commands.slice(-3), [
      'fsck.ext4 -p /dev/drbd0',
      'mkdir -p /srv/data',
      'mount -t ext4 -o noatime /dev/drbd0 /srv/data',
    ]);
    t.match(await ask(fake, 'start'), { code: 0 }, 'twice');
    t.match(await ask(fake, 'monitor'), { code: 0 });
    for (const device of ['UUID=17', '/dev/drbd/by-res/r0/0'])
      t.match(await ask(fake, 'monitor', { device }), { code: 0 }, `${device} is the same device`);
    t.match(await ask(fake, 'stop'), { code: 0 });
    t.equal(fake.mountedOn('/srv/data'), undefined);
  },
);

void t.test('another device mounted on the directory is left alone', async (t) => {
  const fake = fakeMounts();
  fake.mount('/dev/sdb1', '/srv/data');
  t.match(await ask(fake, 'monitor'), { code: 7 });
  t.match(await ask(fake, 'start'), {
    code: 1,
    reason: '/dev/sdb1 is already mounted on /srv/data',
  });
  t.match(await ask(fake, 'stop'), { code: 0 });
  t.equal(fake.mountedOn('/srv/data'), '/dev/sdb1');
});

void t.test('a device is recognized by any of its names, even after it disappears', async (t) => {
  const fake = fakeMounts();
  const volume = { device: '/dev/vg/data' };
  t.match(await ask(fake, 'start', volume), { code: 0 });
  t.equal(fake.mountedOn('/srv/data'), '/dev/mapper/vg-data');
  t.match(await ask(fake, 'monitor', volume), { code: 0 });
  for (const name of ['/dev/vg/data', '/dev/mapper/vg-data']) fake.gone.add(name);
  t.match(await ask(fake, 'monitor', volume), { code: 0 }, 'the device is still mounted');
  t.match(await ask(fake, 'stop', volume), { code: 0 });
  t.equal(fake.mountedOn('/srv/data'), undefined, 'a successful stop must unmount the device');

  const adopted = fakeMounts();
  adopted.mount('/dev/mapper/vg-data', '/srv/data');
  t.match(await ask(adopted, 'monitor', volume), { code: 0 }, 'a manual mount is detected');
});

void t.test('actions fail if the mount table cannot be read', async (t) => {
  const fake = fakeMounts();
  fake.host.fileTexts.clear();
  for (const task of ['monitor', 'stop', 'start'])
    t.match(await ask(fake, task), { code: 1, reason: /what is mounted/ }, task);
});

void t.test('stop terminates and then kills users, and fails if any remain', async (t) => {
  const polite = fakeMounts();
  await ask(polite, 'start');
  polite.users.set(812, 'SIGTERM');
  polite.host.fileTexts.set('/proc/812/comm', 'postgres\n');
  t.match(await ask(polite, 'stop'), { code: 0 });
  t.notOk(polite.host.commands.includes('SIGKILL 812'));
  t.match(polite.host.logged, [{ text: 'ending what uses /srv/data: postgres (812)' }]);

  const stubborn = fakeMounts();
  await ask(stubborn, 'start');
  stubborn.users.set(900, 'SIGKILL');
  const from = stubborn.host.monotonicNow();
  t.match(await ask(stubborn, 'stop', { users_timeout: '3s' }), { code: 0 });
  const tookMs = stubborn.host.monotonicNow() - from;
  t.ok(tookMs >= 3000 && tookMs < 4500, `${tookMs} ms`);

  const hanging = fakeMounts();
  await ask(hanging, 'start');
  hanging.users.set(7, 'never');
  t.match(await ask(hanging, 'stop'), {
    code: 1,
    reason:
      '/srv/data cannot be unmounted: umount: /srv/data: target is busy; it is used by exited (7)',
  });
  t.equal(
    hanging.mountedOn('/srv/data'),
    '/dev/drbd0',
    'the filesystem is still mounted, so the stop must fail',
  );

  const spared = fakeMounts();
  await ask(spared, 'start');
  spared.users.set(8, 'SIGTERM');
  t.match(await ask(spared, 'stop', { end_users: 'no' }), { code: 1 });
  t.ok(spared.users.has(8));
});

void t.test('submounts are unmounted first', async (t) => {
  const fake = fakeMounts();
  await ask(fake, 'start');
  fake.mount('proc', '/srv/data/root/proc');
  fake.mount('/dev/sdc', '/srv/database');
  t.match(await ask(fake, 'stop'), { code: 0 });
  const unmounted = fake.host.commands.filter((command) => command.startsWith('umount'));
  t.same(unmounted, [
    'umount --no-canonicalize /srv/data/root/proc',
    'umount --no-canonicalize /srv/data',
  ]);
});

void t.test('a failed start reports the reason and changes nothing', async (t) => {
  const table: readonly {
    readonly why: string;
    readonly program: string;
    readonly answer: { readonly code: number; readonly stderr?: string };
    readonly outcome: object;
  }[] = [
    {
      why: 'no filesystem',
      program: 'blkid',
      answer: { code: 2 },
      outcome: { code: 5, reason: /no filesystem on \/dev\/drbd0/ },
    },
    {
      why: 'damage',
      program: 'fsck.ext4',
      answer: { code: 4 },
      outcome: { code: 1, reason: /run fsck\.ext4 \/dev\/drbd0 by hand/ },
    },
    {
      why: 'mount refuses',
      program: 'mount',
      answer: { code: 32, stderr: 'mount: bad superblock\n' },
      outcome: { code: 1, reason: /cannot be mounted on \/srv\/data: mount: bad superblock/ },
    },
  ];
  for (const { why, program, answer, outcome } of table) {
    const fake = fakeMounts();
    fake.answers.set(program, answer);
    t.match(await ask(fake, 'start'), outcome, why);
    t.equal(fake.mountedOn('/srv/data'), undefined, why);
  }
  const without = fakeMounts();
  without.gone.add('/dev/drbd0');
  const reason = '/dev/drbd0 does not exist on this node';
  t.match(await ask(without, 'start'), { code: 5, reason });
  const elsewhere = fakeMounts();
  elsewhere.mount('/dev/drbd0', '/mnt');
  t.match(await ask(elsewhere, 'start'), { code: 0 });
  t.notOk(elsewhere.host.commands.some((command) => command.startsWith('fsck')));
  const repaired = fakeMounts();
  repaired.answers.set('fsck.ext4', { code: 1 });
  t.match(await ask(repaired, 'start'), { code: 0 }, 'start succeeds after fsck repairs errors');
});

void t.test('a deep monitor writes to the device and detects write failures', async (t) => {
  const fake = fakeMounts();
  await ask(fake, 'start');
  const deep = { OCF_CHECK_LEVEL: '20', CRM_meta_interval: '120000' };
  t.match(await ask(fake, 'monitor', deep), { code: 0 });
  t.match(fake.host.commands.at(-1), '/srv/data/.holdfast-data');
  fake.answers.set('sh', { code: 1, stderr: 'dd: No space left on device\n' });
  t.match(await ask(fake, 'monitor', deep), { code: 0, warnings: [{ code: 'filesystem-full' }] });
  fake.answers.set('sh', { code: 1, stderr: 'dd: Input/output error\n' });
  t.match(await ask(fake, 'monitor', deep), { code: 1, reason: /cannot be written: dd: Input/ });
  t.match(await ask(fake, 'monitor'), { code: 0 }, 'a shallow monitor does not write');
  await ask(fake, 'stop');
  t.match(await ask(fake, 'start'), { code: 1, reason: /cannot be written/ }, 'a start repeats it');

  const readOnly = fakeMounts();
  readOnly.mount('/dev/drbd0', '/srv/data', 'ro');
  t.match(await ask(readOnly, 'monitor'), { code: 1, reason: /has become read-only/ });
  t.match(await ask(readOnly, 'monitor', { options: 'ro', ...deep }), { code: 0 });
});

void t.test('with SELinux, only a filesystem without a label gets one', async (t) => {
  for (const [options, type, expected] of [
    ['rw,seclabel', 'unlabeled_t', true],
    ['rw,seclabel', 'httpd_sys_content_t', false],
    ['rw', 'unlabeled_t', false],
  ] as const) {
    const fake = fakeMounts(options);
    fake.answers.set('stat', { stdout: `system_u:object_r:${type}:s0\n` });
    t.match(await ask(fake, 'start'), { code: 0 });
    t.equal(fake.host.commands.includes('restorecon /srv/data'), expected, `${options} ${type}`);
  }
});

void t.test(
  'changed options are applied by remounting, and invalid parameters are reported',
  async (t) => {
    const fake = fakeMounts();
    await ask(fake, 'start');
    t.match(await ask(fake, 'reload-agent', { options: 'noatime' }), { code: 0 });
    t.equal(fake.host.commands.at(-1), 'mount -o remount,noatime /srv/data');
    t.match(await ask(fake, 'validate-all', { options: 'a, b' }), { code: 6, reason: /commas/ });
    t.match(await ask(fake, 'validate-all', { directory: 'srv' }), {
      code: 6,
      reason: /directory=/,
    });
  },
);

void t.test('escaped spaces and backslashes in the mount table are decoded', (t) => {
  const line = String.raw`40 29 0:35 / /srv/my\040data ro - nfs4 haone:/a\134b rw`;
  t.match(readMounts(line), [
    { directory: '/srv/my data', source: 'haone:/a\\b', type: 'nfs4', options: ['ro', 'rw'] },
  ]);
  t.end();
});

void t.test('a clone is refused if several nodes would write to one disk', async (t) => {
  const clone = { CRM_meta_clone: '0', CRM_meta_clone_max: '2' };
  const table: readonly { given: Record<string, string>; code: number; mounts?: string }[] = [
    { given: {}, code: 6 },
    { given: { fstype: 'auto' }, code: 6 },
    { given: { fstype: 'xfs' }, code: 6 },
    { given: { options: 'ro,rw' }, code: 6 },
    { given: { options: 'ro' }, code: 0, mounts: '-o ro,noload ' },
    { given: { fstype: 'gfs2' }, code: 0 },
    { given: { fstype: 'nfs', device: 'files:/srv' }, code: 0 },
    { given: { options: 'bind', device: '/var/data' }, code: 0 },
    { given: { force_clones: 'true' }, code: 0 },
    { given: { CRM_meta_clone_max: '1' }, code: 0 },
  ];
  for (const { given, code, mounts } of table) {
    const fake = fakeMounts();
    for (const task of ['validate-all', 'start'])
      t.match(await ask(fake, task, { ...clone, ...given }), { code }, JSON.stringify(given));
    if (code !== 0 || mounts !== undefined) t.notMatch(fake.host.commands.join(), 'fsck');
    if (mounts !== undefined) t.match(fake.host.commands.join(), mounts);
    t.match(await ask(fake, 'stop', { ...clone, ...given }), { code: 0 });
  }
  const fake = fakeMounts();
  await ask(fake, 'start', { ...clone, options: 'ro' });
  t.match(await ask(fake, 'reload-agent', clone), { code: 6 }, 'a reload cannot make it writable');
});

void t.test('a filesystem that has failed but still shows rw fails the monitor', async (t) => {
  for (const flag of ['emergency_ro', 'shutdown']) {
    const fake = fakeMounts();
    fake.mount('/dev/drbd0', '/srv/data', `rw,${flag}`);
    t.match(await ask(fake, 'monitor'), { code: 1, reason: flag });
  }
  const xfs = fakeMounts();
  xfs.mount('/dev/drbd0', '/srv/data', 'rw', 'xfs');
  xfs.answers.set('stat', { code: 1, stderr: 'Input/output error' });
  t.match(await ask(xfs, 'monitor'), { code: 1, reason: /Input\/output/ });

  const silent = fakeMounts();
  await ask(silent, 'start');
  silent.host.fileTexts.set('/sys/dev/block/147:2', '../../block/drbd0');
  silent.host.fileTexts.set('/sys/fs/ext4/drbd0/errors_count', '1\n');
  t.match(await ask(silent, 'monitor'), { code: 0, warnings: [{ code: 'filesystem-errors' }] });
  silent.answers.set('sh', { code: 1, stderr: 'Read-only file system' });
  t.match(await ask(silent, 'monitor'), { code: 1, reason: /Read-only/ });
});

void t.test('a network filesystem is found under another name of its server', async (t) => {
  const fake = fakeMounts();
  fake.mount('10.0.0.1:/export', '/srv/data', 'rw', 'nfs4');
  fake.mount('10.0.0.1:/export', '/mnt', 'rw', 'nfs4');
  t.match(await ask(fake, 'monitor', { device: 'files:/other', fstype: 'nfs' }), { code: 7 });
  const given = { device: 'files:/export/', fstype: 'nfs' };
  t.match(await ask(fake, 'monitor', given), { code: 0 });
  t.match(await ask(fake, 'stop', given), { code: 0 });
  t.same([fake.mountedOn('/srv/data'), fake.mountedOn('/mnt')], [undefined, '10.0.0.1:/export']);
});

void t.test("the host's own filesystems and processes are never touched", async (t) => {
  const fake = fakeMounts();
  fake.mount('/dev/vdb', '/usr');
  t.match(await ask(fake, 'monitor', { device: '/dev/vda' }), { code: 7 });
  t.match(await ask(fake, 'stop', { device: '/dev/vda' }), { code: 0 });
  const usr = { device: '/dev/vdb', directory: '/usr' };
  t.match(await ask(fake, 'start', usr), { code: 6 });
  t.match(await ask(fake, 'stop', usr), { code: 0 });
  t.notMatch(fake.host.commands.join(), 'umount');
  await ask(fake, 'start');
  fake.users.set(1, 'SIGTERM').set(2, 'SIGTERM');
  t.match(await ask(fake, 'stop'), { code: 1, reason: /used by .*\(1\), .*\(2\)/ });
  t.equal(fake.users.size, 2);
});

void t.test('a stop works with invalid parameters, and within its timeout', async (t) => {
  const fake = fakeMounts();
  await ask(fake, 'start');
  fake.users.set(900, 'SIGKILL');
  const given = { directory: 'srv', check: 'x', users_timeout: '1h', CRM_meta_timeout: '20000' };
  t.match(await ask(fake, 'stop', given), { code: 0 });
  t.equal(fake.mountedOn('/srv/data'), undefined);
  t.ok(fake.host.monotonicNow() < 20_000);
});
