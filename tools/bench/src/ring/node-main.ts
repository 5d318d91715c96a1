/**
 * One node of a benchmarked ring. It is started as `node-main.js OPTIONS-AS-JSON` and exchanges commands and results
 * over the IPC channel.
 */
import type { NodeId } from '@holdfast/base';
import { reduceMemoryUse } from '@holdfast/base/idle-collection';
import {
  defaultRingThreadOptions,
  type RingThreadOptions,
  startRingThread,
} from '@holdfast/ring-thread';
import {
  type BenchmarkNodeAnswer,
  FLOOD_MARK,
  benchmarkNowUs,
  type BenchmarkOrder,
  PING_MARK,
  type BenchmarkRun,
  type BenchmarkRunResult,
} from './orders.ts';

export type BenchmarkNodeChoice = {
  readonly self: number;
  /** One address per node, ordered by node ID. */
  readonly addresses: readonly string[];
  readonly port: number;
  readonly folder: string;
  /** The encryption key in hexadecimal, or undefined for no encryption. */
  readonly key: string | undefined;
  readonly tokenMs: number;
  readonly messageBytes: number | undefined;
  readonly wantsPriority: boolean;
};

/** Maximum bytes of flood messages in flight. This keeps the ring busy without exhausting the buffers. */
const FLIGHT_BYTES_MAX = 2 * 1024 * 1024;
const FLIGHT_COUNT_MAX = 8192;

const choice = JSON.parse(process.argv[2] ?? '{}') as BenchmarkNodeChoice;

function say(answer: BenchmarkNodeAnswer): void {
  process.send?.(answer);
}

function options(): RingThreadOptions {
  const { addresses, key, messageBytes, wantsPriority } = choice;
  const bytes = key === undefined ? undefined : Buffer.from(key, 'hex');
  const plain = defaultRingThreadOptions({ ...choice, addresses: [addresses], key: bytes });
  const extra = messageBytes === undefined ? {} : { messageBytes };
  return { ...plain, ring: { ...plain.ring, ...extra }, wantsPriority };
}

/** The state of a run in progress. */
type Going = {
  readonly run: BenchmarkRun;
  readonly endsAtUs: number;
  /** The message that a flooding node sends repeatedly. */
  readonly bytes: Uint8Array;
  inFlight: number;
  seen: { count: number; firstUs: number; lastUs: number; own: number[]; others: number[] };
};

let going: Going | undefined;

function onDelivered(from: NodeId, payload: Uint8Array): void {
  if (going === undefined || payload.length < 16) return;
  const { seen } = going;
  const at = benchmarkNowUs();
  if (payload[0] === PING_MARK) {
    const sentAt = new DataView(payload.buffer, payload.byteOffset).getFloat64(8);
    (from === choice.self ? seen.own : seen.others).push(at - sentAt);
    return;
  }
  seen.count += 1;
  if (seen.firstUs === 0) seen.firstUs = at;
  seen.lastUs = at;
  if (from !== choice.self) return;
  going.inFlight -= 1;
  if (going.run.role === 'flood') flood(going);
}

function flood(now: Going): void {
  const { size } = now.run;
  const most = Math.min(FLIGHT_COUNT_MAX, Math.max(2, FLIGHT_BYTES_MAX / size));
  if (now.inFlight > most / 2 || benchmarkNowUs() > now.endsAtUs) return;
  while (now.inFlight < most) {
    now.inFlight += 1;
    thread.multicast(now.bytes);
  }
}

function message(mark: number, size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  bytes[0] = mark;
  new DataView(bytes.buffer).setFloat64(8, benchmarkNowUs());
  return bytes;
}

/** Milliseconds to wait for messages that are still in flight when a run ends. */
const DRAIN_MS = 300;

function begin(run: BenchmarkRun): void {
  const seen = { count: 0, firstUs: 0, lastUs: 0, own: [], others: [] };
  const mine = {
    run,
    endsAtUs: benchmarkNowUs() + run.forMs * 1000,
    inFlight: 0,
    bytes: message(FLOOD_MARK, run.size),
    seen,
  };
  going = mine;
  if (run.role === 'flood') flood(mine);
  const pings = setInterval(() => {
    if (run.role === 'ping' && benchmarkNowUs() < mine.endsAtUs)
      thread.multicast(message(PING_MARK, run.size));
  }, 1);
  setTimeout(() => {
    clearInterval(pings);
    going = undefined;
    const answer: BenchmarkRunResult = { kind: 'seen', ...mine.seen };
    say(answer);
  }, run.forMs + DRAIN_MS);
}

async function tellStatus(): Promise<void> {
  const { ring, links, priority } = await thread.status();
  say({
    kind: 'status',
    rotations: ring.counters.rotations,
    atUs: benchmarkNowUs(),
    retransmitted: ring.counters.retransmitted,
    priority,
    datagramBytes: Math.min(...links.paths.map((path) => path.datagramBytes)),
  });
}

reduceMemoryUse();
const { thread, ...opened } = await startRingThread(options(), {
  onDelivered,
  onMembership: ({ kind, members }) => {
    if (kind === 'regular') say({ kind: 'member', count: members.length, atUs: benchmarkNowUs() });
  },
  onRefused: (count, text) => {
    say({ kind: 'trouble', text: `${count} refused: ${text}` });
  },
  onLink: () => undefined,
  onNote: ({ severity, text }) => {
    if (severity === 'warning' || severity === 'error') say({ kind: 'trouble', text });
  },
  onBroken: (cause) => {
    throw cause;
  },
});
if (!opened.ok) throw new Error(`could not open the ring: ${opened.fault.kind}`);

process.on('message', (order: BenchmarkOrder) => {
  switch (order.kind) {
    case 'run':
      begin(order);
      return;
    case 'status':
      void tellStatus();
      return;
    case 'end':
      process.exit(0);
  }
});
process.on('disconnect', () => process.exit(0));
thread.start();
