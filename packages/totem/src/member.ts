/**
 * A ring member for use as a library, providing groups, messages and views. It runs the state machines and performs
 * their effects. The caller supplies the clock, timers and sockets.
 */
import { ringSendCapacity, type RingStatus, ringStatus } from './ring-status.ts';
import {
  fail,
  instant,
  type Instant,
  note,
  nodeId,
  type NodeId,
  type Note,
  ok,
  type Result,
} from '@holdfast/base';
import type { CpgMember } from './group-codec.ts';
import {
  type CpgEffect,
  type CpgInput,
  cpg,
  type CpgState,
  type CpgView,
  stepCpg,
} from './groups.ts';
import { ringDeadline, stepRing } from './machine.ts';
import {
  describeSendRefusal,
  RING_PAYLOAD_BYTES_MAX,
  type SendRefusal,
  type SendQueueRoom,
} from './queue.ts';
import { ring, type RingConfig, type RingEffect, type RingInput, type RingState } from './state.ts';
import { totemTimeouts } from './timeouts.ts';

export type TotemMemberOptions = {
  readonly self: number;
  /** All nodes of the cluster, including this one. */
  readonly nodes: readonly number[];
  readonly clusterName: string;
  /** Token timeout in ms. The default is 1000, and 650 is added for each node beyond two. */
  readonly tokenMs?: number;
  /** The last persisted ring sequence number, or 0 if there is none. */
  readonly ringSeq: number;
  /** Must increase each time this node starts. The wall-clock time in ms is sufficient. */
  readonly incarnation: number;
  readonly more?: Partial<RingConfig>;
  readonly world: TotemMemberDriver;
};

export type TotemMemberDriver = {
  /** Returns the time in ms from a monotonic clock that keeps running while the process is stopped. */
  readonly now: () => number;
  /** Schedules a callback and returns a function that cancels it. */
  readonly later: (run: () => void, ms: number) => () => void;
  readonly send: (to: number, bytes: Uint8Array) => void;
  /** Must write the value to stable storage before returning. */
  readonly persist: (ringSeq: number) => void;
  readonly tell?: (note: Note) => void;
};

export type CpgHandlers = {
  readonly onMessage?: (payload: Uint8Array, from: CpgMember) => void;
  readonly onView?: (view: CpgView) => void;
};

export type CpgHandle = {
  /** Returns undefined if the payload was accepted, otherwise an error message with the reason and the fix. */
  readonly send: (payload: Uint8Array, isSafe?: boolean) => string | undefined;
  readonly leave: () => void;
};

type Desk = { readonly group: string; readonly on: CpgHandlers };

/** Sends datagrams and sets timers until `close` is called. */
export class TotemMember {
  readonly #world: TotemMemberDriver;
  readonly #config: RingConfig;
  readonly #ring: RingState;
  readonly #groups: CpgState;
  /** Handlers by process number. Each join creates a separate process. */
  readonly #desks = new Map<number, Desk>();
  /** Inputs are queued so that a handler can send without reentering a state machine. */
  readonly #jobs: RingInput[] = [];
  #pendingBytes = 0;
  #processes = 0;
  #isWorking = false;
  #isClosed = false;
  #cancelTimer: () => void = () => undefined;

  constructor(options: TotemMemberOptions) {
    this.#world = options.world;
    this.#config = configOf(options);
    this.#ring = ring(this.#config, options.ringSeq, options.incarnation, this.#now());
    this.#groups = cpg(this.#config.self);
    this.#feed({ kind: 'start' });
  }

  /** Processes a received datagram. The member takes ownership of the bytes. */
  receive(bytes: Uint8Array): void {
    if (!this.#isClosed) this.#feed({ kind: 'datagram', bytes });
  }

  /** Joins a group as a new process. Returns an error message if the name is invalid or a limit is reached. */
  join(group: string, on: CpgHandlers): Result<CpgHandle, string> {
    this.#processes += 1;
    const process = this.#processes;
    this.#desks.set(process, { group, on });
    const fault = this.#ask({ kind: 'join', group, process });
    if (fault !== undefined) {
      this.#desks.delete(process);
      return fail(fault);
    }
    return ok({
      send: (payload, isSafe = false) =>
        this.#ask({ kind: 'send', group, process, payload, isSafe }),
      leave: () => {
        this.#ask({ kind: 'leave', group, process });
        this.#desks.delete(process);
      },
    });
  }

  /** Returns how much can be sent now without being rejected. */
  room(): SendQueueRoom {
    const { payloads, bytes } = ringSendCapacity(this.#ring);
    return { payloads: payloads - this.#jobs.length, bytes: bytes - this.#pendingBytes };
  }

  status(): RingStatus {
    return ringStatus(this.#ring);
  }

  /** Leaves the ring. Nothing is sent or delivered afterward. */
  close(): void {
    if (this.#isClosed) return;
    this.#feed({ kind: 'leave' });
    this.#isClosed = true;
    this.#cancelTimer();
  }

  #now(): Instant {
    return instant(this.#world.now());
  }

  /** Submits a group request. Returns an error message if it is rejected. */
  #ask(input: CpgInput): string | undefined {
    const effects = stepCpg(this.#groups, input);
    for (const effect of effects) {
      if (effect.kind === 'group-refused') return effect.text;
      if (effect.kind !== 'multicast') continue;
      const why = this.#whyNot(effect.payload.length);
      if (why !== undefined) return describeSendRefusal(why, effect.payload.length);
      this.#feed(effect);
    }
    return undefined;
  }

  #whyNot(bytes: number): SendRefusal | undefined {
    if (this.#isClosed) return 'left';
    if (bytes > RING_PAYLOAD_BYTES_MAX) return 'too-large';
    const left = this.room();
    return left.bytes < bytes || left.payloads < 1 ? 'queue-full' : undefined;
  }

  #feed(input: RingInput): void {
    this.#jobs.push(input);
    if (input.kind === 'multicast') this.#pendingBytes += input.payload.length;
    if (this.#isWorking) return;
    this.#isWorking = true;
    for (let next = this.#jobs.shift(); next !== undefined; next = this.#jobs.shift()) {
      if (next.kind === 'multicast') this.#pendingBytes -= next.payload.length;
      for (const effect of stepRing(this.#ring, next, this.#now())) this.#onRing(effect);
    }
    this.#isWorking = false;
    this.#setTimer();
  }

  #setTimer(): void {
    this.#cancelTimer();
    const due = ringDeadline(this.#ring);
    if (due === undefined || this.#isClosed) return;
    const run = (): void => {
      this.#feed({ kind: 'tick' });
    };
    this.#cancelTimer = this.#world.later(run, Math.max(0, Math.ceil(due - this.#world.now())));
  }

  #onRing(effect: RingEffect): void {
    switch (effect.kind) {
      case 'persist-ring-seq':
        this.#world.persist(effect.seq);
        return;
      case 'send':
        for (const to of effect.to === 'all' ? this.#config.nodes : [effect.to])
          if (to !== this.#config.self) this.#world.send(to, effect.bytes);
        return;
      case 'delivered':
      case 'transitional':
      case 'regular':
        for (const each of stepCpg(this.#groups, { kind: 'ring', event: effect }))
          this.#onGroups(each);
        return;
      case 'refused':
        this.#world.tell?.(note('error', 'ring-refused', effect.text));
        return;
      case 'note':
        this.#world.tell?.(effect);
        return;
    }
  }

  #onGroups(effect: CpgEffect): void {
    switch (effect.kind) {
      case 'multicast':
      case 'synced':
        this.#feed(effect);
        return;
      case 'message':
        for (const on of this.#present(effect.group)) on.onMessage?.(effect.payload, effect.from);
        return;
      case 'view':
        for (const { group, on } of this.#desks.values())
          if (group === effect.group) on.onView?.(effect);
        return;
      case 'group-refused':
        this.#world.tell?.(note('error', 'group-refused', effect.text));
        return;
    }
  }

  /** Returns the handlers of the local processes that are currently in the group. */
  #present(group: string): readonly CpgHandlers[] {
    return (this.#groups.groups.get(group) ?? []).flatMap(({ node, process }) =>
      node === this.#config.self ? (this.#desks.get(process)?.on ?? []) : [],
    );
  }
}

function configOf({
  self,
  nodes,
  clusterName,
  tokenMs = 1000,
  more,
}: TotemMemberOptions): RingConfig {
  const ids: readonly NodeId[] = nodes.map((id) => nodeId(id));
  return {
    ...totemTimeouts({ tokenMs, nodeCount: nodes.length }),
    self: nodeId(self),
    nodes: ids,
    clusterName,
    hasBarrier: true,
    ...more,
  };
}
