/** A hanging disk blocks neither the log's callers nor the cluster. */
import { execFileSync } from 'node:child_process';
import { constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeName } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { HungDiskWatch } from '#src/members/hung-disks.js';
import { LogFile } from '#src/process/log-file.js';
import { DISK_HANGS, DiskQueue } from '#src/storage/disk-queue.js';

void t.test('a log that hangs buffers a limited amount, and counts the rest', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'hf-log-'));
  const path = join(directory, 'log');
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  const log = new LogFile(path, ({ count }) => `lost ${count}\n`);
  rmSync(directory, { recursive: true });
  for (let line = 0; line < 3000; line += 1) log.write(`${'x'.repeat(1023)}\n`);
  t.equal(log.lost?.count, 1975);
  let text = '';
  const reader = new Socket({ fd }).on('data', (bytes) => (text += bytes.toString()));
  await eventually('all is written', () => text.split('\n').length === 1027 && !log.lost);
  reader.destroy();
  t.match(text, /^lost 1975$/m);
});

void t.test('operations fail during a hang, and a late write is still undone', async (t) => {
  const ran: string[] = [];
  const seen = { hangs: 0, release: (): void => undefined };
  const queue = new DiskQueue(() => (seen.hangs += 1), 20);
  const hang = new Promise<void>((resolve) => (seen.release = resolve));
  const add = (name: string) =>
    queue.add({
      run: () => hang,
      onEnd: () => ran.push(name),
      deferredAs: name === 'discard' ? name : undefined,
    });
  const early = ['prepare', 'record'].map(add);
  await eventually('the hang is reported', () => seen.hangs > 0);
  const late = ['discard', 'prepare', 'discard'].map(add);
  t.same(await Promise.all([...early, ...late]), Array(5).fill(DISK_HANGS));
  seen.release();
  await eventually('the queue is empty', () => queue.isIdle);
  t.equal(await add('store'), undefined);
  t.same(ran, ['prepare', 'discard', 'store']);
});

void t.test('a peer is fenced only after two minutes in which the local disk works', async (t) => {
  const world = { isPeerHung: true, isOwnWorking: false, isReady: true };
  const requests: boolean[] = [];
  const watch = new HungDiskWatch({
    hungMembers: () => (world.isPeerHung ? [nodeName('hatwo')] : []),
    probeOwnDisk: () => Promise.resolve(world.isOwnWorking),
    canTakeOver: () => Promise.resolve(world.isReady),
    requestFencing: (_, isWanted) => requests.push(isWanted),
    log: () => undefined,
  });
  const after = async (checks: number, change: Partial<typeof world>) => {
    Object.assign(world, change);
    for (let count = 0; count < checks; count += 1) await watch.check();
    return requests.splice(0);
  };
  t.same(await after(100, {}), [], 'both disks hang');
  t.same(await after(12, { isOwnWorking: true }), [], 'the local disk is back first');
  t.same(await after(5, { isReady: false }), [], 'the services would not run here');
  t.same(await after(5, { isReady: true }), [true]);
  t.same(await after(5, { isPeerHung: false }), [false], 'the request is withdrawn');
});
