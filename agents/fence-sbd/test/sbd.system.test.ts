/** Tests fencing through shared disks, using the standard fence agent interface. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { milliseconds } from '@holdfast/base';
import { createSbdDisk, openSbdDisk } from '@holdfast/sbd';
import t from 'tap';

const AGENT = fileURLToPath(new URL('../../sbin/fence_holdfast_sbd', import.meta.url));
const MSGWAIT_MS = 2000;
const TIMES = {
  watchdogMs: milliseconds(1000),
  allocateMs: milliseconds(1000),
  loopMs: milliseconds(1000),
  msgwaitMs: milliseconds(MSGWAIT_MS),
};

type Ran = { readonly code: number | null; readonly said: string; readonly tookMs: number };

function run(parameters: Readonly<Record<string, string>>): Ran {
  const input = Object.entries(parameters).map(([name, value]) => `${name}=${value}\n`);
  const since = Date.now();
  const done = spawnSync(AGENT, { input: input.join(''), encoding: 'utf8', timeout: 30_000 });
  return { code: done.status, said: done.stdout + done.stderr, tookMs: Date.now() - since };
}

void t.test('off succeeds after msgwait, and fails if most disks are lost', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'hf-fence-sbd-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const [one = '', two = '', three = ''] = await Promise.all(
    ['one', 'two', 'three'].map(async (name) => {
      const path = join(directory, name);
      writeFileSync(path, Buffer.alloc(1024 * 1024));
      await createSbdDisk(path, TIMES);
      const disk = await openSbdDisk(path);
      if (!disk.ok) throw new Error(disk.fault);
      await disk.value.allocate('haone');
      await disk.value.close();
      return path;
    }),
  );
  const all = { devices: [one, two, three].join(','), plug: 'haone', power_timeout: '1' };
  t.match(run({ ...all, action: 'monitor' }), { code: 0 });
  t.match(run({ ...all, action: 'list' }), { code: 0, said: /^haone,haone/ });
  t.match(run({ ...all, action: 'status' }), { code: 0, said: /ON/ });
  rmSync(three);
  const off = run({ ...all, action: 'off' });
  t.match(off, { code: 0, said: /powered off/ }, 'two of three disks are sufficient');
  t.ok(off.tookMs >= MSGWAIT_MS, `after ${off.tookMs} ms`);
  t.match(
    run({ ...all, action: 'status' }),
    { code: 2, said: /OFF/ },
    'the status is off until the node restarts',
  );
  t.match(
    run({ ...all, action: 'on' }),
    { code: 0 },
    'on clears the slot so that the node can start',
  );
  t.match(run({ ...all, action: 'status' }), { code: 0, said: /ON/ });
  const wordAfter = async (asked: Readonly<Record<string, string>>): Promise<string> => {
    t.match(run({ ...all, ...asked }), { code: 0 }, JSON.stringify(asked));
    const disk = await openSbdDisk(one);
    if (!disk.ok) throw new Error(disk.fault);
    const slots = await disk.value.slots();
    await disk.value.close();
    return slots.ok ? (slots.value[0]?.mail?.word ?? 'none') : slots.fault;
  };
  t.equal(
    await wordAfter({ action: 'reboot' }),
    'reset',
    'reboot leaves a single reset message for the node',
  );
  t.equal(await wordAfter({ action: 'off' }), 'off', 'off leaves an off message');
  t.equal(
    await wordAfter({ action: 'reboot', plug: 'HAone' }),
    'reset',
    'node names are case-insensitive',
  );
  t.equal(
    await wordAfter({ action: 'off', message: 'reset' }),
    'reset',
    'the message parameter overrides the action',
  );
  t.match(run({ ...all, action: 'off', plug: 'hatwo' }), { code: 1, said: /hatwo has no slot/ });
  rmSync(two);
  t.match(
    run({ ...all, action: 'off' }),
    { code: 1, said: /two: ENOENT/ },
    'one of three disks is not sufficient',
  );
  t.match(run({ ...all, action: 'monitor' }), { code: 1 });
  t.match(run({ ...all, devices: `${one},${one}`, action: 'monitor' }), {
    code: 1,
    said: /2 disks/,
  });
});
