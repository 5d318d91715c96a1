/**
 * Reports a service without a check whose clients wait in vain, by watching the queues of its ports. It never connects,
 * and never fails a monitor, because some servers take one client at a time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { readProcessStat } from '@holdfast/base/processes';
import {
  acceptQueueOf,
  type DatagramQueue,
  hasQueueMoved,
  type HostSocket,
  readListeningSockets,
  readPacketSockets,
  readPortSockets,
} from '@holdfast/base/sockets';
import { isRunningResult, type Operation, type OperationResult } from '@holdfast/executor';
import { readOpenFiles, withDescendants } from '../preflight/sockets.ts';

type Parts = {
  readonly processesOf: (resource: string) => readonly number[];
  readonly isUnchecked: (op: Operation) => boolean;
  /** Called when a stall has begun or ended. */
  readonly onChange: (resource: string) => void;
  /** The time without progress after which a queue counts as stalled. */
  readonly stallMs?: number;
};

type Owner = { readonly resource: string; readonly pids: readonly number[] };

/** `stalled` is a queue that has not moved although clients wait. `idle` has not moved either, but proves nothing. */
type Sample = () => Promise<'moving' | 'idle' | 'stalled'>;

/** A socket on which clients may wait. */
type Listener = DatagramQueue & {
  readonly description: string;
  readonly startSampling: (owner: Owner) => Sample | Promise<Sample>;
};

/** The default of `service-check-timeout`. */
const STALL_MS = 20_000;
const SAMPLES = 10;

export class StallWatch {
  readonly #parts: Parts;
  readonly #stallMs: number;
  /** The stalled listeners of each watched resource. */
  readonly #stalls = new Map<string, Set<Listener>>();
  /** The inodes of the listeners that are being followed. */
  readonly #followed = new Set<string>();
  #searchedAt = -Infinity;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#stallMs = parts.stallMs ?? STALL_MS;
  }

  /** Adds the warning to the result of a recurring monitor. The monitors also start the search for waiting clients. */
  attend(op: Operation, result: OperationResult): OperationResult {
    const { resource } = op;
    if (op.task === 'stop') this.#stalls.delete(resource);
    if (op.intervalMs === 0) return result;
    const isWatched = this.#parts.processesOf(resource).length > 0 && this.#parts.isUnchecked(op);
    if (!isWatched || !isRunningResult(result)) {
      this.#stalls.delete(resource);
      return result;
    }
    const ports = this.#stalls.get(resource) ?? new Set();
    this.#stalls.set(resource, ports);
    // The next monitor repeats a search that has failed for lack of descriptors or memory.
    this.#search().catch(() => undefined);
    if (ports.size === 0) return result;
    const places = new Set([...ports].map(({ description }) => description));
    const message = `clients are waiting, but the service has taken none of them for ${this.#stallMs / 1000} s (${[...places].join(', ')})`;
    const warnings = [...(result.warnings ?? []), { code: 'clients-waiting', message }];
    return { ...result, warnings };
  }

  close(): void {
    this.#stalls.clear();
  }

  async #search(): Promise<void> {
    if (monotonicNow() - this.#searchedAt < this.#stallMs / 4) return;
    this.#searchedAt = monotonicNow();
    for (const listener of await readListeners()) {
      if (listener.queued === 0 || this.#followed.has(listener.inode)) continue;
      this.#followed.add(listener.inode);
      void this.#follow(listener)
        .catch(() => undefined)
        .finally(() => this.#followed.delete(listener.inode));
    }
  }

  /** Samples the queue until it moves. */
  async #follow(listener: Listener): Promise<void> {
    const owner = await this.#ownerOf(listener);
    const ports = owner && this.#stalls.get(owner.resource);
    // Another program's queue may never move, and the search for its owner is the expensive part.
    if (owner === undefined || ports === undefined)
      return sleep(3 * this.#stallMs, undefined, { ref: false });
    const sample = await listener.startSampling(owner);
    try {
      for (let count = 1; this.#stalls.get(owner.resource) === ports; count += 1) {
        await sleep(this.#stallMs / SAMPLES, undefined, { ref: false });
        const state = await sample();
        if (state === 'moving' || (state === 'idle' && count >= SAMPLES)) return;
        if (count < SAMPLES || ports.has(listener)) continue;
        ports.add(listener);
        this.#parts.onChange(owner.resource);
      }
    } finally {
      if (ports.delete(listener)) this.#parts.onChange(owner.resource);
    }
  }

  async #ownerOf({ inode }: Listener): Promise<Owner | undefined> {
    for (const resource of this.#stalls.keys()) {
      const pids = await withDescendants(this.#parts.processesOf(resource));
      if ((await readOpenFiles(pids)).has(`socket:[${inode}]`)) return { resource, pids };
    }
    return undefined;
  }
}

async function readListeners(): Promise<readonly Listener[]> {
  const readUdpSockets = (): Promise<readonly HostSocket[]> => readListeningSockets('udp');
  return [
    ...(await readListeningSockets('tcp')).map((socket) => ({
      ...socket,
      description: `TCP port ${socket.port}`,
      startSampling: () => connectionSample(socket),
    })),
    ...(await readUdpSockets()).map((socket) => ({
      ...socket,
      description: `UDP port ${socket.port}`,
      startSampling: (owner: Owner) => datagramSample(socket, owner, readUdpSockets),
    })),
    ...(await readPacketSockets()).map((socket) => ({
      ...socket,
      description: 'packet socket',
      startSampling: (owner: Owner) => datagramSample(socket, owner, readPacketSockets),
    })),
  ];
}

async function connectionSample({ address, port }: HostSocket): Promise<Sample> {
  let before = acceptQueueOf(await readPortSockets(port), address);
  return async () => {
    const queue = acceptQueueOf(await readPortSockets(port), address);
    const hasMoved = queue.length === 0 || hasQueueMoved(before, queue);
    before = queue;
    return hasMoved ? 'moving' : 'stalled';
  };
}

/**
 * The kernel does not count the datagrams that were read, and a server may have a socket that it never reads. A queue
 * therefore counts as stalled only if datagrams keep arriving while the server uses no CPU time.
 */
function datagramSample(
  first: DatagramQueue,
  { pids }: Owner,
  readQueues: () => Promise<readonly DatagramQueue[]>,
): Sample {
  const readTicks = (): number =>
    pids.reduce((sum, pid) => sum + (readProcessStat(pid)?.cpuTicks ?? 0), 0);
  const ticks = readTicks();
  let longest = first.queued;
  return async () => {
    const socket = (await readQueues()).find(({ inode }) => inode === first.inode);
    if (socket === undefined || socket.queued < longest || readTicks() !== ticks) return 'moving';
    longest = socket.queued;
    return socket.queued > first.queued || socket.drops > first.drops ? 'stalled' : 'idle';
  };
}
