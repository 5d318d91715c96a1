/** The entry point of the ring thread. It runs the ring host and communicates with the parent thread. */
import { parentPort, workerData } from 'node:worker_threads';
import { assert, errorStack, monotonicNow, note, type Note } from '@holdfast/base';
import { collectGarbageWhenIdle } from '@holdfast/base/idle-collection';
import type { RingEvent } from '@holdfast/totem';
import { RingHost } from './host.ts';
import { yieldToGarbageCollector } from './collector.ts';
import type { RingThreadOptions } from './options.ts';
import { raiseRingThreadPriority } from './priority.ts';
import {
  type FromRingThread,
  packDelivered,
  type ToRingThread,
  unpackThreadPayloads,
} from './thread-messages.ts';
import { newMissedChecks, watchMainThread } from './main-thread-watch.ts';

/** Maximum number of bytes delivered but not yet consumed. A daemon that lags this far behind is considered hung. */
const BEHIND_BYTES_MAX = 256 * 1024 * 1024;

const port = parentPort;
assert(port !== null, 'this file must be run in a worker thread');

const options = workerData as RingThreadOptions;
let priority = options.wantsPriority ? 'none yet' : 'not asked for';
let behindBytes = 0;

function say(message: FromRingThread, ...moved: ArrayBuffer[]): void {
  port?.postMessage(message, moved);
}

function log(entry: Note): void {
  say({ kind: 'note', note: entry });
}

/** Passes events to the parent thread in order. Consecutive deliveries share a batch. */
function handUp(events: readonly RingEvent[]): void {
  let run: Extract<RingEvent, { kind: 'delivered' }>[] = [];
  const flush = (): void => {
    if (run.length === 0) return;
    const batch = packDelivered(run);
    behindBytes += batch.byteLength;
    say({ kind: 'delivered', batch }, batch);
    run = [];
  };
  for (const event of events) {
    const whole = event.kind === 'delivered' ? wholeBuffer(event.payload) : undefined;
    if (event.kind === 'delivered' && whole === undefined) {
      run.push(event);
      continue;
    }
    flush();
    if (event.kind === 'delivered' && whole !== undefined) {
      behindBytes += whole.byteLength;
      say({ kind: 'delivered-one', from: event.from, payload: whole }, whole);
    } else if (event.kind === 'incompatible') say(event);
    else if (event.kind !== 'delivered') say({ kind: 'membership', membership: event });
  }
  flush();
  if (behindBytes > BEHIND_BYTES_MAX)
    throw new Error(
      `the ring has delivered ${behindBytes} bytes that the daemon has not processed`,
    );
}

/** Payloads of at least this size are worth sending in a separate message. */
const ALONE_BYTES = 16_384;

/**
 * Returns the buffer of a large payload that fills it completely, otherwise undefined. Such a buffer was assembled
 * for this payload and has no other references, so it can be transferred.
 */
function wholeBuffer({ buffer, byteLength }: Uint8Array): ArrayBuffer | undefined {
  if (byteLength < ALONE_BYTES || byteLength !== buffer.byteLength) return undefined;
  return buffer instanceof ArrayBuffer ? buffer : undefined;
}

const host = new RingHost(options, {
  onUp: handUp,
  onRefused: (count, text) => {
    say({ kind: 'refused', count, text });
  },
  onLink: (event) => {
    say({ kind: 'link', event });
  },
  onNote: log,
  onBroken: (cause) => {
    const words = errorStack(cause);
    say({ kind: 'broken', words });
  },
});

function watchParent(): void {
  const missed = newMissedChecks();
  const ask = (): void => {
    say({ kind: 'check-progress', missed });
  };
  watchMainThread(missed, { ask, log }, options.stallMsMax);
}

async function obey(order: ToRingThread): Promise<void> {
  switch (order.kind) {
    case 'start':
      host.start();
      watchParent();
      return;
    case 'multicast':
      host.multicast(unpackThreadPayloads(order.batch), order.areSafe);
      return;
    case 'taken':
      behindBytes -= order.bytes;
      return;
    case 'watch':
      host.watch(order.peers);
      return;
    case 'exclude':
      host.exclude(order.node, order.silence);
      return;
    case 'leave':
      host.leave(order.keepsLinks);
      say({ kind: 'left' });
      return;
    case 'status':
      say({ kind: 'status', id: order.id, status: { ...host.status(), priority } });
      return;
    case 'reload':
      say({ kind: 'reloaded', id: order.id, result: await host.reload(order.change) });
      return;
    case 'close':
      await host.close();
      port?.close();
      return;
  }
}

port.on('message', (order: ToRingThread) => {
  void obey(order);
});
say({ kind: 'opened', result: await host.open() });

/**
 * Warm-up time before the priority is raised. Code that is still interpreted runs ten times slower, and at real-time
 * priority it would starve the JIT compiler. Many nodes starting on one host would then never warm up or form a ring.
 */
const WARM_MS = 4000;
/**
 * How long the priority increase is postponed while the ring is incomplete, in case other nodes are starting on the
 * same host.
 */
const INCOMPLETE_MS = 30_000;
const mayBeIncompleteAt = monotonicNow() + INCOMPLETE_MS;

async function raise(): Promise<void> {
  const { state, members } = host.status().ring;
  const isComplete = members.length === options.ring.nodes.length;
  if (state !== 'operational' || !(isComplete || monotonicNow() >= mayBeIncompleteAt)) {
    raiseLater();
    return;
  }
  yieldToGarbageCollector();
  priority = await raiseRingThreadPriority();
  const text = `the ring thread is running with ${priority}`;
  log(note('info', 'ring-priority', text));
}

function raiseLater(): void {
  setTimeout(() => void raise(), WARM_MS).unref();
}

if (options.wantsPriority) raiseLater();
collectGarbageWhenIdle();
