/** Verifies that a node reads its slots by checking that it clears a `test` message. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, formatDuration, milliseconds, ok, type Result } from '@holdfast/base';
import { isSbdFencingMessage } from './format.ts';
import { type NodeSbdSlot, withMajority } from './node-slots.ts';

const POLL_MS = 100;

type SlotTest = {
  readonly paths: readonly string[];
  readonly node: string;
  readonly signal: AbortSignal;
};

/**
 * Succeeds when the node has cleared the message on a majority of the disks. A message that was not consumed is left
 * in the slot, because clearing it could erase a fencing message that has just been written.
 */
export function testNodeSlots(test: SlotTest, from: string): Promise<Result<void, string>> {
  const { paths, node, signal } = test;
  return withMajority(paths, node, async (found) => {
    const occupied = await findPendingMessage(found);
    if (occupied !== undefined) return fail(occupied);
    const written: NodeSbdSlot[] = [];
    for (const each of found) {
      if (signal.aborted) break;
      if ((await each.disk.write(each.slot.index, { word: 'test', from })).ok) written.push(each);
    }
    const limitMs = Math.max(
      ...found.map(({ disk }) => disk.header.watchdogMs + disk.header.loopMs),
    );
    const consumed = await awaitCleared(written, limitMs, signal);
    if (consumed * 2 > paths.length) return ok(undefined);
    return fail(
      `${node} did not consume a test message within ${formatDuration(milliseconds(limitMs))}; check that Holdfast is running on that node with these disks in /etc/holdfast/sbd`,
    );
  });
}

async function findPendingMessage(slots: readonly NodeSbdSlot[]): Promise<string | undefined> {
  for (const { disk, slot } of slots) {
    const mail = await disk.read(slot.index);
    const word = (mail.ok ? mail.value?.word : undefined) ?? 'clear';
    if (word === 'clear' || word === 'test') continue;
    const meaning = isSbdFencingMessage(word) ? ', so it was fenced' : '';
    return `${disk.path}: the slot of ${slot.name} holds the message ${word}${meaning}; repeat the drill after ${slot.name} has joined the cluster`;
  }
  return undefined;
}

/**
 * Waits briefly while a test message is pending. The node clears the slot after reading that message, which would
 * erase any fencing message written in the meantime.
 */
export async function awaitPendingSlotTest({ paths, node, signal }: SlotTest): Promise<void> {
  await withMajority(paths, node, async (found) => {
    const pending = found.filter(({ slot }) => slot.mail?.word === 'test');
    const loopMs = Math.max(0, ...pending.map(({ disk }) => disk.header.loopMs));
    await awaitCleared(pending, 2 * loopMs, signal);
    return ok(undefined);
  });
}

/** Returns the number of slots that were found to be clear within the time limit. */
async function awaitCleared(
  slots: readonly NodeSbdSlot[],
  limitMs: number,
  signal: AbortSignal,
): Promise<number> {
  let pending = slots;
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs += POLL_MS) {
    if (pending.length === 0 || signal.aborted) break;
    await sleep(POLL_MS);
    const mails = await Promise.all(pending.map(({ disk, slot }) => disk.read(slot.index)));
    const isClear = mails.map((mail) => mail.ok && mail.value?.word === 'clear');
    pending = pending.filter((_, index) => isClear[index] !== true);
  }
  return slots.length - pending.length;
}
