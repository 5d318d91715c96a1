/**
 * The interface between the ring thread and the rest of the process: multicasts go in, and deliveries and memberships
 * come out.
 */
import { Worker } from 'node:worker_threads';
import type { NodeId, Note } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { IncompatibleNode, RingMembership } from '@holdfast/totem';
import { collectGarbageOnOwnThread, YOUNG_GENERATION_MB } from './collector.ts';
import type { HostLinkEvent } from './contract.ts';
import type { RingThreadOptions, RingReload } from './options.ts';
import { raiseV8ThreadPriority } from './priority.ts';
import { freeArrayBuffer } from './free-buffer.ts';
import {
  type FromRingThread,
  type OpenResult,
  packThreadPayloads,
  type RingThreadStatus,
  type ToRingThread,
  unpackDelivered,
} from './thread-messages.ts';
import { answerProgressCheck } from './main-thread-watch.ts';

export type RingThreadEvents = {
  /**
   * Called in the ring's order, interleaved with membership changes. The payload is valid only until the callback
   * returns, so copy it to keep it.
   */
  readonly onDelivered: (from: NodeId, payload: Uint8Array) => void;
  readonly onMembership: (membership: RingMembership) => void;
  readonly onIncompatible?: (event: IncompatibleNode) => void;
  /**
   * Called if this node's payloads were refused. Receives the number of refused payloads and the reason for the last
   * refusal.
   */
  readonly onRefused: (count: number, text: string) => void;
  readonly onLink: (event: HostLinkEvent) => void;
  readonly onNote: (note: Note) => void;
  /** Called if the ring has stopped because of a bug or a disk failure. */
  readonly onBroken: (cause: unknown) => void;
};

export type RingThread = {
  /** Starts looking for the other nodes. No events are delivered before this. */
  readonly start: () => void;
  /**
   * Multicasts payloads in call order. Calls in the same event loop turn are batched. With `isSafe`, the payload is
   * delivered only after every member has received it.
   */
  readonly multicast: (payload: Uint8Array, isSafe?: boolean) => void;
  /** Selects the peers whose silence is reported as link events. */
  readonly watch: (peers: readonly NodeId[]) => void;
  /** Forms a ring without the node, unless a datagram from it has arrived since that silence began. */
  readonly exclude: (node: NodeId, silence: number) => void;
  readonly status: () => Promise<RingThreadStatus>;
  /**
   * Applies new members, timeouts, links, addresses and optionally a key. Returns an error if a socket cannot be
   * opened.
   */
  readonly reload: (change: RingReload) => Promise<OpenResult>;
  /** Leaves the ring. Nothing is delivered afterward. With `keepsLinks`, `status` continues to follow the peers. */
  readonly leave: (keepsLinks?: boolean) => Promise<void>;
  readonly close: () => Promise<void>;
};

/**
 * Creates the ring thread and opens its sockets. Call `start` to begin. Returns an error if an address cannot be
 * bound.
 */
export async function startRingThread(
  options: RingThreadOptions,
  events: RingThreadEvents,
): Promise<OpenResult & { readonly thread: RingThread }> {
  const life = new Life(options, events);
  const result = await life.opened;
  if (!result.ok) await life.close();
  return { ...result, thread: life };
}

/** Delivered data is acknowledged to the ring thread each time this many bytes have been consumed. */
const TAKEN_EVERY_BYTES = 4 * 1024 * 1024;

/** A running ring thread. Holds the worker until `close` is called. */
class Life implements RingThread {
  readonly opened: Promise<OpenResult>;
  readonly #events: RingThreadEvents;
  readonly #worker: Worker;
  readonly #statuses = new Map<number, (status: RingThreadStatus) => void>();
  readonly #reloads = new Map<number, (result: OpenResult) => void>();
  readonly #onOpened: (result: OpenResult) => void;
  #onLeft: () => void = () => undefined;
  /** The payloads multicast in this event loop turn. Either all of them require safe delivery or none of them does. */
  #waiting: Uint8Array[] = [];
  #areSafe = false;
  #nextId = 0;
  #takenBytes = 0;
  #isClosed = false;

  constructor(options: RingThreadOptions, events: RingThreadEvents) {
    this.#events = events;
    let onOpened: (result: OpenResult) => void = () => undefined;
    this.opened = new Promise((resolve) => {
      onOpened = resolve;
    });
    this.#onOpened = onOpened;
    collectGarbageOnOwnThread();
    if (options.wantsPriority) raiseV8ThreadPriority();
    this.#worker = new Worker(installedProgram('ring-thread'), {
      workerData: options,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
    this.#worker.on('message', (message: FromRingThread) => {
      this.#hear(message);
    });
    this.#worker.on('error', events.onBroken);
  }

  start: RingThread['start'] = () => {
    this.#order({ kind: 'start' });
  };

  multicast: RingThread['multicast'] = (payload, isSafe = false) => {
    if (isSafe !== this.#areSafe) this.#sendWaiting();
    this.#areSafe = isSafe;
    this.#waiting.push(payload);
    if (this.#waiting.length > 1) return;
    // The ring thread preempts this thread, so batch simultaneous requests from several clients in order to wake the
    // ring thread only once.
    setImmediate(() => {
      this.#sendWaiting();
    });
  };

  watch: RingThread['watch'] = (peers) => {
    this.#order({ kind: 'watch', peers });
  };

  exclude: RingThread['exclude'] = (node, silence) => {
    this.#order({ kind: 'exclude', node, silence });
  };

  status: RingThread['status'] = () => {
    const id = (this.#nextId += 1);
    return new Promise((resolve) => {
      this.#statuses.set(id, resolve);
      this.#order({ kind: 'status', id });
    });
  };

  reload: RingThread['reload'] = (change) => {
    const id = (this.#nextId += 1);
    return new Promise((resolve) => {
      this.#reloads.set(id, resolve);
      this.#order({ kind: 'reload', id, change });
    });
  };

  leave: RingThread['leave'] = (keepsLinks = false) =>
    new Promise((resolve) => {
      this.#onLeft = resolve;
      // Send this turn's pending multicasts first.
      setImmediate(() => {
        this.#sendWaiting();
        this.#order({ kind: 'leave', keepsLinks });
      });
    });

  close: RingThread['close'] = async () => {
    if (this.#isClosed) return;
    const ended = new Promise<void>((resolve) => {
      this.#worker.once('exit', () => {
        resolve();
      });
    });
    this.#order({ kind: 'close' });
    this.#isClosed = true;
    await ended;
  };

  #sendWaiting(): void {
    if (this.#waiting.length === 0) return;
    const batch = packThreadPayloads(this.#waiting);
    this.#waiting = [];
    this.#order({ kind: 'multicast', batch, areSafe: this.#areSafe }, batch);
  }

  #order(order: ToRingThread, ...moved: ArrayBuffer[]): void {
    if (!this.#isClosed) this.#worker.postMessage(order, moved);
  }

  #hear(message: FromRingThread): void {
    switch (message.kind) {
      case 'opened':
        this.#onOpened(message.result);
        return;
      case 'delivered':
        this.#deliver(message.batch);
        return;
      case 'delivered-one':
        if (this.#isClosed) return;
        this.#events.onDelivered(message.from, new Uint8Array(message.payload));
        this.#taken(message.payload);
        return;
      case 'membership':
        if (!this.#isClosed) this.#events.onMembership(message.membership);
        return;
      case 'incompatible':
        this.#events.onIncompatible?.(message);
        return;
      case 'refused':
        this.#events.onRefused(message.count, message.text);
        return;
      case 'link':
        this.#events.onLink(message.event);
        return;
      case 'note':
        this.#events.onNote(message.note);
        return;
      case 'check-progress':
        answerProgressCheck(message.missed);
        return;
      case 'left':
        this.#onLeft();
        return;
      case 'status':
        this.#statuses.get(message.id)?.(message.status);
        this.#statuses.delete(message.id);
        return;
      case 'reloaded':
        this.#reloads.get(message.id)?.(message.result);
        this.#reloads.delete(message.id);
        return;
      case 'broken':
        this.#events.onBroken(new Error(message.words));
        return;
    }
  }

  #deliver(batch: ArrayBuffer): void {
    if (this.#isClosed) return;
    unpackDelivered(batch, this.#events.onDelivered);
    this.#taken(batch);
  }

  #taken(buffer: ArrayBuffer): void {
    this.#takenBytes += buffer.byteLength;
    freeArrayBuffer(buffer);
    if (this.#takenBytes < TAKEN_EVERY_BYTES) return;
    this.#order({ kind: 'taken', bytes: this.#takenBytes });
    this.#takenBytes = 0;
  }
}
