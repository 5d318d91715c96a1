/** The reason for a failed start names the mistake, and never advises overwriting data. */
import type { Ran } from '@holdfast/agent';
import { agent } from '@holdfast/filesystem';
import t from 'tap';
import { fakeMounts } from './fake-mounts.js';

const GIVEN = { device: '/dev/drbd0', directory: '/srv/data' };
const NO_SIGNATURE = { code: 2 };
const REJECTED = {
  code: 32,
  stderr:
    'mount: /srv/data: wrong fs type, bad option, bad superblock on /dev/drbd0, or other error.\n',
};

type Row = {
  readonly answers: Readonly<Record<string, Partial<Ran>>>;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly reason: RegExp;
};

const ROWS: readonly Row[] = [
  {
    answers: { blkid: { code: 2, stderr: 'blkid: error: /dev/drbd0: Wrong medium type\n' } },
    reason: /^\/dev\/drbd0 cannot be read: .*Wrong medium type; .*promoted/,
  },
  {
    answers: { blkid: { code: 2, stderr: 'blkid: error: /dev/drbd0: Permission denied\n' } },
    reason: /^\/dev\/drbd0 cannot be read: .*Permission denied$/,
  },
  {
    answers: { blkid: { code: undefined, failure: 'blkid could not be started' } },
    reason: /blkid could not be started/,
  },
  { answers: { blkid: NO_SIGNATURE }, reason: /there is no filesystem on/ },
  {
    answers: { blkid: NO_SIGNATURE, stat: { stdout: 'directory\n' } },
    reason: /is a directory; set options=bind/,
  },
  {
    answers: { mount: REJECTED },
    parameters: { fstype: 'xfs' },
    reason: /it contains ext4, but fstype is xfs$/,
  },
  {
    answers: { mount: REJECTED, blkid: NO_SIGNATURE },
    parameters: { fstype: 'xfs' },
    reason: /no xfs filesystem was found .* or damaged$/,
  },
  {
    answers: { mount: REJECTED, blkid: { stdout: 'ext3\n' } },
    parameters: { fstype: 'ext4' },
    reason: /other error; see the kernel log$/,
  },
  {
    answers: { mount: REJECTED },
    parameters: { options: 'noatme' },
    reason: /check options=noatme, and see the kernel log/,
  },
];

void t.test('a failed start names the mistake', async (t) => {
  for (const { answers, parameters, reason } of ROWS) {
    const fake = fakeMounts();
    for (const [program, answer] of Object.entries(answers)) fake.answers.set(program, answer);
    const request = { task: 'start', resource: 'data', parameters: { ...GIVEN, ...parameters } };
    t.match(await agent.perform(request, fake.host), { reason }, String(reason));
  }
});

void t.test('the directory may end with a slash', async (t) => {
  const fake = fakeMounts();
  fake.mount('/dev/drbd0', '/srv/data');
  const perform = (task: string, directory: string): Promise<unknown> =>
    agent.perform({ task, resource: 'data', parameters: { ...GIVEN, directory } }, fake.host);
  t.match(await perform('monitor', '/srv/data/'), { code: 0 });
  t.match(await perform('stop', '/srv/data/'), { code: 0 });
  t.equal(fake.mountedOn('/srv/data'), undefined);
  for (const directory of ['/', '/usr/'])
    t.match(await perform('start', directory), { code: 6, reason: /the host/ });
});
