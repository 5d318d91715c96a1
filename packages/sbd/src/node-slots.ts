/**
 * Sends a message to a node through all of its disks. The message counts as delivered when a majority of the disks
 * have it and msgwait has expired.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, ok, type Result, sameNodeName, timerDelayMs } from '@holdfast/base';
import { openSbdDisk, type SbdDisk, type SbdSlot } from './disk.ts';
import { isSbdFencingMessage, type SbdMail } from './format.ts';

export type NodeSbdSlot = { readonly disk: SbdDisk; readonly slot: SbdSlot };

/**
 * Writes `mail` to the slot of `node` on each disk. For a fencing message, resolves after the longest msgwait of the
 * disks. By then, the node will have either read the message or been reset by its own watchdog.
 *
 * A message that was erased is not written again. The node may have erased it while starting and then rejoined the
 * cluster, so only the caller can decide whether the node must still be fenced.
 */
export async function writeSlotMessage(
  paths: readonly string[],
  node: string,
  mail: SbdMail,
): Promise<Result<void, string>> {
  return withMajority(paths, node, async (found) => {
    const writes = await Promise.all(found.map(({ disk, slot }) => disk.write(slot.index, mail)));
    const lost = writes.flatMap((each) => (each.ok ? [] : [each.fault]));
    if ((found.length - lost.length) * 2 <= paths.length) return fail(lost.join('; '));
    if (!isSbdFencingMessage(mail.word)) return ok(undefined);
    const written = found.filter((_, index) => writes[index]?.ok === true);
    if (await staysForMsgwait(written)) return ok(undefined);
    return fail(
      `the message for ${node} was overwritten, or its slot was released, before it was delivered`,
    );
  });
}

/**
 * Returns true after msgwait has expired, or false if the message was overwritten soon after it was written.
 *
 * A slot holds only one message, so the message can be lost: a drill may write `test` at the same moment, or the node
 * may clear a `test` message that it has just read. The node may also have released its slot. Later changes are
 * ignored, because a node clears its slot after it has been reset.
 */
async function staysForMsgwait(written: readonly NodeSbdSlot[]): Promise<boolean> {
  const msgwaitMs = Math.max(...written.map(({ disk }) => disk.header.msgwaitMs));
  const checkMs = Math.min(msgwaitMs, ...written.map(({ disk }) => disk.header.watchdogMs));
  await sleep(timerDelayMs(checkMs));
  const [kept] = await Promise.all([
    Promise.all(written.map(holdsFencingMessage)),
    sleep(timerDelayMs(msgwaitMs - checkMs)),
  ]);
  return kept.every(Boolean);
}

/**
 * Returns true if the slot still holds a fencing message. Also returns true if the disk can no longer be read, because
 * the message has already been written to it.
 */
async function holdsFencingMessage({ disk, slot }: NodeSbdSlot): Promise<boolean> {
  const mail = await disk.read(slot.index);
  if (!mail.ok) return true;
  return isSbdFencingMessage(mail.value?.word ?? 'clear') && (await disk.verifySlot(slot)).ok;
}

/** Reads the node's slots. Fails unless a majority of the disks have one. */
export async function readNodeSlots(
  paths: readonly string[],
  node: string,
): Promise<Result<readonly NodeSbdSlot[], string>> {
  return withMajority(paths, node, (found) => Promise.resolve(ok(found)));
}

export async function withMajority<Value>(
  paths: readonly string[],
  node: string,
  work: (found: readonly NodeSbdSlot[]) => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  const looked = await Promise.all(paths.map((path) => find(path, node)));
  const found = looked.flatMap((each) => (each.ok ? [each.value] : []));
  const lost = looked.flatMap((each) => (each.ok ? [] : [each.fault]));
  try {
    return found.length * 2 > paths.length ? await work(found) : fail(lost.join('; '));
  } finally {
    await Promise.all(found.map(({ disk }) => disk.close()));
  }
}

async function find(path: string, node: string): Promise<Result<NodeSbdSlot, string>> {
  const disk = await openSbdDisk(path);
  if (!disk.ok) return disk;
  const slots = await disk.value.slots();
  const slot = slots.ok ? slots.value.find(({ name }) => sameNodeName(name, node)) : undefined;
  if (slot !== undefined) return ok({ disk: disk.value, slot });
  await disk.value.close();
  if (!slots.ok) return slots;
  const names = slots.value.map(({ name }) => name).join(', ');
  return fail(
    `${path}: ${node} has no slot on this disk (existing slots: ${names === '' ? 'none' : names}); a node gets a slot when its daemon starts with this disk, and releases it if the daemon stops while resources are active`,
  );
}
