/** Tests that the watchdog keeper reads only the slot and the disk that it claimed. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { createSbdDisk, readSbdDiskUuid, writeSlotMessage } from '@holdfast/sbd';
import { readWatchdogSettings, type WatchdogSlotState } from '@holdfast/watchdog';
import { claimWatchdogKeeperSlots } from '#src/sbd-slots.js';
import t from 'tap';

const TIMES = {
  watchdogMs: milliseconds(5000),
  allocateMs: milliseconds(0),
  loopMs: milliseconds(1000),
  msgwaitMs: milliseconds(10_000),
};

/** The keeper holds its disks until it exits. Node.js would end the process if it collected an open one. */
const held: unknown[] = [];

void t.test('a reinitialized disk no longer counts as monitored', async (t) => {
  const path = join(t.testdir(), 'disk');
  writeFileSync(path, Buffer.alloc(1024 * 1024));
  await createSbdDisk(path, TIMES);
  const claim = async (disks: string): ReturnType<typeof claimWatchdogKeeperSlots> => {
    const settings = readWatchdogSettings(`SBD_DEVICE="${disks}"`, 'f');
    return settings.ok
      ? claimWatchdogKeeperSlots(settings.value, 'haone', () => undefined)
      : settings;
  };
  const slots = await claim(path);
  if (!slots.ok) throw new Error(slots.fault);
  t.same(slots.value.disks, [{ path, uuid: await readSbdDiskUuid(path) }]);
  const read = (): Promise<WatchdogSlotState> =>
    new Promise((resolve) => {
      slots.value.readRound((_, reading) => {
        resolve(reading);
      });
    });
  t.match(await read(), { kind: 'read', word: 'clear' });
  await createSbdDisk(path, TIMES);
  t.match(await read(), { kind: 'failed', why: /no longer belongs to haone/ });
  t.match(await read(), { kind: 'failed', why: /reinitialized; restart/ });
});

void t.test('a node that has released its slot cannot be reported as fenced', async (t) => {
  const path = join(t.testdir(), 'disk');
  writeFileSync(path, Buffer.alloc(1024 * 1024));
  await createSbdDisk(path, TIMES);
  const settings = readWatchdogSettings(`SBD_DEVICE="${path}"`, 'f');
  if (!settings.ok) throw new Error(settings.fault);
  const slots = await claimWatchdogKeeperSlots(settings.value, 'haone', () => undefined);
  if (!slots.ok) throw new Error(slots.fault);
  held.push(slots);
  t.ok(slots.value.isNew);
  t.match(await slots.value.release(), { ok: true });
  const sent = await writeSlotMessage([path], 'haone', { word: 'reset', from: 'hatwo' });
  t.match(sent, { ok: false, fault: /haone has no slot/ });
});
