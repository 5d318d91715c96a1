/** Tests the recovery of a filesystem whose disk has had errors, or hangs for a while. */
import { agent } from '@holdfast/filesystem';
import t from 'tap';
import { fakeMounts } from './fake-mounts.js';

const parameters = { device: '/dev/drbd0', directory: '/srv/data', CRM_meta_timeout: '60000' };

void t.test('a restart recovers a filesystem that has stopped writing', async (t) => {
  for (const [type, options] of [
    ['ext4', 'ro'],
    ['ext4', 'rw,emergency_ro'],
    ['btrfs', 'ro'],
  ] as const) {
    const fake = fakeMounts();
    fake.mount('/dev/drbd0', '/srv/data', options, type);
    const codes = [];
    for (const task of ['monitor', 'stop', 'start', 'monitor'])
      codes.push((await agent.perform({ task, resource: 'data', parameters }, fake.host)).code);
    t.same(codes, [1, 0, 0, 0], `${type} ${options}`);
  }
});

void t.test('a read that was killed does not show that the filesystem has failed', async (t) => {
  const fake = fakeMounts();
  fake.mount('/dev/drbd0', '/srv/data', 'rw', 'xfs');
  const killed = { code: undefined, stdout: '', stderr: '', failure: 'stat was killed by SIGKILL' };
  const run: typeof fake.host.run = (command, options) =>
    command.join(' ') === 'stat /srv/data'
      ? Promise.resolve(killed)
      : fake.host.run(command, options);
  const asked = {
    task: 'monitor',
    resource: 'data',
    parameters: { ...parameters, CRM_meta_interval: '10000' },
  };
  t.match(await agent.perform(asked, { ...fake.host, run }), {
    code: 0,
    warnings: [{ code: 'monitor-unknown' }],
  });
});

void t.test('a stop waits for a killed process whose I/O is blocked', async (t) => {
  for (const [blockedMs, code] of [
    [45_000, 0],
    [Infinity, 1],
  ] as const) {
    const { host, users } = fakeMounts();
    await agent.perform({ task: 'start', resource: 'data', parameters }, host);
    users.set(7, 'never');
    const sleep = (ms: number): Promise<void> => {
      if (host.monotonicNow() >= blockedMs) users.delete(7);
      return host.sleep(ms);
    };
    t.match(
      await agent.perform({ task: 'stop', resource: 'data', parameters }, { ...host, sleep }),
      { code },
    );
    t.ok(host.monotonicNow() < 60_000);
  }
});
