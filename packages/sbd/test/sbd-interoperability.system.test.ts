/**
 * Tests that Debian's `sbd` and Holdfast can each read what the other wrote to a disk. Requires root for a loop
 * device.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import {
  createSbdDisk,
  writeSlotMessage,
  readNodeSlots,
  openSbdDisk,
  type SbdDisk,
} from '@holdfast/sbd';
import t from 'tap';
import { loop, run, SBD, TIMES } from './support/loop.js';

async function opened(path: string): Promise<SbdDisk> {
  const disk = await openSbdDisk(path);
  if (!disk.ok) throw new Error(disk.fault);
  return disk.value;
}

const skip = missing({ packages: ['sbd'], root: true, loopDevices: true });

void t.test("Debian's sbd reads what Holdfast writes", { skip }, async (t) => {
  const path = loop(t);
  t.same(await createSbdDisk(path, TIMES), { ok: true, value: undefined });
  const dumped = run(SBD, '-d', path, 'dump');
  for (const line of [/version +: 2\.1/, /slots +: 255/, /size +: 512/, /watchdog\) : 2$/m])
    t.match(dumped, line);
  for (const line of [/allocate\) : 1$/m, /loop\) +: 1$/m, /msgwait\) +: 4$/m])
    t.match(dumped, line);
  const disk = await opened(path);
  for (const name of ['haone', 'hatwo']) t.match(await disk.allocate(name), { ok: true });
  await disk.close();
  for (const word of ['test', 'exit', 'clear'] as const)
    t.match(await writeSlotMessage([path], 'hatwo', { word, from: 'haone' }), { ok: true });
  t.equal(run(SBD, '-d', path, 'list'), '0\thaone\tclear\t\n1\thatwo\tclear\t\n');
  const since = performance.now();
  t.match(await writeSlotMessage([path], 'hatwo', { word: 'reset', from: 'haone' }), { ok: true });
  t.ok(performance.now() - since >= TIMES.msgwaitMs, 'fencing takes at least msgwait');
  t.equal(run(SBD, '-d', path, 'list'), '0\thaone\tclear\t\n1\thatwo\treset\thaone\n');
});

void t.test("Holdfast reads what Debian's sbd writes", { skip }, async (t) => {
  const path = loop(t);
  run(SBD, '-d', path, '-1', '7', '-2', '1', '-3', '2', '-4', '1', 'create');
  for (const name of ['haone', 'hatwo']) run(SBD, '-d', path, 'allocate', name);
  const disk = await opened(path);
  t.match(disk.header, { version: 2, minor: 1, slots: 255, sectorBytes: 512 });
  t.match(disk.header, { watchdogMs: 7000, allocateMs: 1000, loopMs: 2000, msgwaitMs: 1000 });
  for (const word of ['test', 'reset', 'off', 'exit', 'crashdump', 'clear']) {
    run(SBD, '-n', 'peer', '-d', path, 'message', 'hatwo', word);
    const read = await disk.read(1);
    t.match(read, { ok: true, value: { word } }, `${word} is read without a stale cache`);
  }
  t.match(await disk.slots(), { value: [{ name: 'haone' }, { name: 'hatwo' }] });
  t.match(
    await disk.allocate('hatwo'),
    { ok: true, value: { index: 1 } },
    'an existing slot is reused',
  );
  t.match(
    await disk.allocate('HAtwo'),
    { ok: true, value: { index: 1 } },
    'slot names are case-insensitive',
  );
  await disk.close();
});

void t.test('errors name the disk and the fix', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'hf-sbd-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const [blank = '', small = '', good = ''] = ['blank', 'small', 'good'].map((name) => {
    const path = join(directory, name);
    writeFileSync(path, Buffer.alloc(name === 'small' ? 100 : 1024 * 1024));
    return path;
  });
  t.match(await openSbdDisk(blank), {
    fault: /blank: it has no SBD header; create one with holdfast sbd create/,
  });
  const descriptors = readdirSync('/proc/self/fd').length;
  t.match(await openSbdDisk(small), { fault: /small: the disk ends at byte 100/ });
  t.equal(readdirSync('/proc/self/fd').length, descriptors, 'an unreadable disk is closed');
  t.match(await openSbdDisk(join(directory, 'none')), { fault: /none: ENOENT/ });
  await createSbdDisk(good, TIMES);
  t.match(await readNodeSlots([good], 'haone'), {
    fault: /haone has no slot on this disk \(existing slots: none\)/,
  });
  const disk = await opened(good);
  t.match(await disk.allocate('x'.repeat(64)), { fault: /too long for a slot: at most 63 bytes/ });
  t.match(await disk.allocate('haone'), { ok: true });
  await disk.close();
  t.match(
    await readNodeSlots([good, blank, small], 'haone'),
    { ok: false },
    'one of three disks is too few',
  );
  t.match(await readNodeSlots([good], 'haone'), { ok: true });
});
