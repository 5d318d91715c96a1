/** Tests that the agent leaves alone the mounts that the host makes at boot. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Outcome } from '@holdfast/agent';
import { agent } from '@holdfast/filesystem';
import t, { type Test } from 'tap';
import { type FakeMounts, fakeMounts } from './fake-mounts.js';

const UNIT = '[Mount]\nWhat=/dev/drbd0\n';
const parameters = { device: '/dev/drbd0', directory: '/srv/data' };

function perform({ host }: FakeMounts, task: string): Promise<Outcome> {
  return agent.perform({ task, resource: 'data', parameters }, host);
}

/** Creates the given links in a temporary root directory, in which the agent's shell commands then look for them. */
function withLinks(t: Test, links: readonly string[]): FakeMounts {
  const root = t.testdir();
  for (const link of links) {
    mkdirSync(join(root, dirname(link)), { recursive: true });
    symlinkSync('/unit', join(root, link));
  }
  const fake = fakeMounts();
  const run: FakeMounts['host']['run'] = async (command, options) => {
    const result = await fake.host.run(command, options);
    if (command[0] !== 'sh') return result;
    const args = command.slice(1).map((each) => (each.startsWith('/') ? root + each : each));
    return { ...result, stdout: spawnSync('sh', args, { encoding: 'utf8' }).stdout };
  };
  return { ...fake, host: { ...fake.host, run } };
}

function withUnreadable(unreadable: string): FakeMounts {
  const fake = fakeMounts();
  const { files } = fake.host;
  const read: typeof files.read = (path) =>
    path === unreadable ? Promise.reject(new Error('EIO: i/o error')) : files.read(path);
  return { ...fake, host: { ...fake.host, files: { ...files, read } } };
}

async function expectLeftAlone(t: Test, fake: FakeMounts, reason: RegExp): Promise<void> {
  for (const task of ['monitor', 'start']) t.match(await perform(fake, task), { code: 6, reason });
  t.match(await perform(fake, 'stop'), { code: 0 });
  t.notOk(fake.host.commands.some((command) => /^u?mount /.test(command)));
}

for (const options of ['defaults', 'noauto,x-systemd.automount']) {
  void t.test(`a device that fstab mounts elsewhere with ${options} is left alone`, async (t) => {
    const fake = fakeMounts();
    fake.host.fileTexts.set('/etc/fstab', `UUID=1234 /home ext4 ${options} 0 2\n`);
    fake.mount('/dev/drbd0', '/home');
    await expectLeftAlone(t, fake, /mounted on .home by .etc.fstab/);
  });
}

const ENABLED = [
  ['/home', '/etc/systemd/system', 'home', 'local-fs.target.wants', 'mount'],
  ['/home', '/usr/lib/systemd/system', 'home', 'local-fs.target.requires', 'mount'],
  ['/home', '/run/systemd/generator.late', 'home', 'local-fs.target.wants', 'automount'],
  [
    '/mnt/a-b/\u00e4',
    '/etc/systemd/system',
    'mnt-a\\x2db-\\xc3\\xa4',
    'multi-user.target.wants',
    'mount',
  ],
] as const;

for (const [directory, units, stem, wants, type] of ENABLED) {
  void t.test(`a device mounted by ${units}/${wants}/${stem}.${type} is left alone`, async (t) => {
    const fake = withLinks(t, [`${units}/${wants}/${stem}.${type}`]);
    fake.host.fileTexts.set(`${units}/${stem}.mount`, UNIT);
    fake.mount('/dev/drbd0', directory);
    await expectLeftAlone(t, fake, new RegExp(`by the systemd unit \\S+\\.${type};`));
  });
}

for (const [state, text, link] of [
  ['disabled', UNIT, 'home.old.mount'],
  ['masked', '', 'home.mount'],
] as const) {
  void t.test(`a ${state} mount unit does not protect its mount`, async (t) => {
    const fake = withLinks(t, [`/etc/systemd/system/local-fs.target.wants/${link}`]);
    fake.host.fileTexts.set('/etc/systemd/system/home.mount', text);
    fake.host.fileTexts.set('/usr/lib/systemd/system/home.mount', UNIT);
    fake.mount('/dev/drbd0', '/home');
    t.match(await perform(fake, 'monitor'), { code: 1 });
    t.match(await perform(fake, 'stop'), { code: 0 });
    t.equal(fake.mountedOn('/home'), undefined);
  });
}

for (const path of ['/etc/fstab', '/etc/systemd/system/home.mount']) {
  void t.test(`if ${path} is unreadable, a mount elsewhere is left alone`, async (t) => {
    const fake = withUnreadable(path);
    fake.mount('/dev/drbd0', '/home');
    await expectLeftAlone(t, fake, /mounted on .home; .* cannot be read \(EIO/);
  });
}

void t.test('an unreadable fstab is no obstacle if the device is mounted once', async (t) => {
  const fake = withUnreadable('/etc/fstab');
  t.match(await perform(fake, 'start'), { code: 0 });
  t.match(await perform(fake, 'stop'), { code: 0 });
  t.equal(fake.mountedOn('/srv/data'), undefined);
});

void t.test('stop fails if the owner of a second mount cannot be determined', async (t) => {
  const fake = withUnreadable('/etc/fstab');
  t.match(await perform(fake, 'start'), { code: 0 });
  fake.mount('/dev/drbd0', '/home');
  t.match(await perform(fake, 'stop'), {
    code: 1,
    reason: /also mounted on .home; .*fstab cannot/,
  });
  t.equal(fake.mountedOn('/home'), '/dev/drbd0');
});
