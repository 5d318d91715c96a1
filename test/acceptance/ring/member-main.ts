/** One real ring member: `member-main.js CHOICE-AS-JSON`. Multicasts on command and logs all events. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '@holdfast/base';
import {
  defaultRingThreadOptions,
  type RingThreadOptions,
  startRingThread,
} from '@holdfast/ring-thread';
import { totemTimeouts } from '@holdfast/totem';
import { openMemberLog, readSaid, saidText } from './log.ts';
import { type Answer, KEY_FILE, type MemberChoice, nowMs, type Order } from './orders.ts';

const TALK_EVERY_MS = 10;
const SAFE_EVERY = 4;

const choice = JSON.parse(process.argv[2] ?? '{}') as MemberChoice;
const { node, life, folder } = choice;
const log = openMemberLog(join(folder, `log-${node}-${life}`));
let said = 0;
let heard = 0;
let talking: NodeJS.Timeout | undefined;

function say(answer: Answer): void {
  process.send?.(answer);
}

function ringOptions(): RingThreadOptions {
  const plain = defaultRingThreadOptions({
    ...choice,
    self: node,
    key: readFileSync(join(folder, KEY_FILE)),
  });
  // Use the same timeouts for every cluster size, so that the rows can apply fixed time limits.
  const timeouts = totemTimeouts({ tokenMs: choice.tokenMs, nodeCount: 2 });
  return { ...plain, ring: { ...plain.ring, ...timeouts }, wantsPriority: true };
}

function onDelivered(_: NodeId, payload: Uint8Array): void {
  const what = readSaid(Buffer.from(payload).toString('latin1'));
  if (what === undefined)
    throw new Error(`${payload.length} bytes were delivered that no member had sent`);
  heard += 1;
  log({ atMs: nowMs(), kind: 'heard', what });
}

function talk(count: number, bytes: number): void {
  clearInterval(talking);
  talking = setInterval(() => {
    for (let n = 0; n < count; n += 1) {
      said += 1;
      const what = { node, life, number: said, isSafe: said % SAFE_EVERY === 0 };
      log({ atMs: nowMs(), kind: 'said', what });
      thread.multicast(Buffer.from(saidText(what, bytes), 'latin1'), what.isSafe);
    }
  }, TALK_EVERY_MS);
}

async function obey(order: Order): Promise<void> {
  switch (order.kind) {
    case 'talk':
      talk(order.count, order.bytes);
      return;
    case 'quiet':
      clearInterval(talking);
      return;
    case 'reload': {
      const { ring, links, addresses, key } = ringOptions();
      await thread.reload({ ring, links, addresses, key });
      return;
    }
    case 'status':
      say({ kind: 'status', id: order.id, said, heard, thread: await thread.status() });
      return;
    case 'leave':
      await thread.leave();
      await thread.close();
      process.exit(0);
  }
}

const { thread, ...opened } = await startRingThread(ringOptions(), {
  onDelivered,
  onMembership: ({ kind, members, ringId }) => {
    const atMs = nowMs();
    log({ atMs, kind, ring: `${ringId.representative}.${ringId.seq}`, members });
    if (kind === 'regular') say({ kind: 'ring', atMs, members });
  },
  onRefused: (count, text) => {
    throw new Error(`${count} payloads were refused: ${text}`);
  },
  onLink: () => undefined,
  onNote: ({ event, text }) => {
    say({ kind: 'note', event, text });
  },
  onBroken: (cause) => {
    throw cause;
  },
});
if (!opened.ok) throw new Error(`the ring does not open: ${opened.fault.kind}`);
process.on('message', (order: Order) => void obey(order));
process.on('disconnect', () => process.exit(0));
thread.start();
