/** A simulated PostgreSQL server: its start, recovery, promotion, commits and shutdown. */
import { walHistoryName } from '@holdfast/base/postgres-wal';
import { between, drawFrom } from '@holdfast/world';
import {
  DATA,
  type Data,
  lastCheckpoint,
  lastRecord,
  RECORD_BYTES,
  SEGMENT_BYTES,
  segmentStart,
  type WalRecord,
} from './data.ts';
import type { NodeOf, SiteOf } from './node.ts';
import { readSettings, readStandbyNames, type Settings } from './settings.ts';

export type PostgresNode = NodeOf<Server>;
export type Site = SiteOf<Server>;

export type Stream = {
  readonly sender: Server;
  readonly receiver: Server;
  readonly name: string;
  readonly pid: number;
  /** The values of primary_conninfo and primary_slot_name with which the standby has connected. */
  readonly connection: string;
  readonly slot: string;
  /** The locations that the standby has last reported. */
  flushed: number;
  replayed: number;
  /** Whether the primary has sent all of its WAL. The standby need not have flushed it. */
  hasCaughtUp: boolean;
  heardAtMs: number;
  /** Until this time, the standby's disk is busy, and needs `flushMs` for each record. */
  readonly busyUntilMs: number;
  readonly flushMs: number;
  flushedAtMs: number;
};

export const SERVER_TROUBLES = [
  'hung',
  'overloaded',
  'growing',
  'no-connections',
  'stalled',
] as const;

const CHECKPOINT_BYTES = 2 * SEGMENT_BYTES;

export class Server {
  readonly node: PostgresNode;
  readonly data: Data;
  readonly pid: number;
  /** The settings on the command line. */
  readonly options: Settings;
  settings: Settings;
  status: 'starting' | 'ready' | 'stopping' = 'starting';
  isStandby: boolean;
  /** With `stalled`, a standby does not connect to its primary. */
  trouble: (typeof SERVER_TROUBLES)[number] | undefined;
  obstacle: 'paused' | 'conflict' | undefined;
  /** The last record that a standby has replayed. */
  replayed: WalRecord;
  hasAskedForStream = false;
  isCheckpointing = false;
  /** Whether an administrator has started or promoted the server. */
  isByHand = false;
  receiver: Stream | undefined;
  readonly senders = new Set<Stream>();
  /** Backends wait only once the checkpointer has read that there are synchronous standbys. */
  #hasStandbyNames: boolean;
  #isPromoting = false;
  #waiting: WalRecord[] = [];

  constructor(node: PostgresNode, data: Data, options: Settings) {
    this.node = node;
    this.data = data;
    this.options = { max_connections: String(node.maxConnections), ...options };
    this.settings = readSettings(node, this.options);
    this.isStandby = node.has('standby.signal') || node.has('recovery.signal');
    this.replayed = lastCheckpoint(data);
    this.#hasStandbyNames = this.settings['synchronous_standby_names'] !== '';
    const pairs = Object.entries(options).map(([name, value]) => `${name}=${value}`);
    const words = ['postgres', '-D', DATA, ...pairs];
    this.pid = node.spawn({ name: 'postgres', words, onSignal: this.#onSignal.bind(this) });
    node.server = this;
    node.files.set(`${DATA}/postmaster.opts`, `"${words.join('" "')}"`);
    node.host.log(`PostgreSQL starts as a ${this.isStandby ? 'standby' : 'primary'}`);
    node.host.services.activate(node.site.resource, false);
    data.state = this.isStandby ? 'in archive recovery' : 'in production';
    data.starts += 1;
    this.#setStatus('starting');
    this.later(drawFrom(node.random, [20, 300], [20, 300], [300, 4000]), () => {
      if (this.status !== 'starting') return;
      node.files.delete(`${DATA}/backup_label`);
      this.#setStatus('ready');
      if (!this.isStandby) node.site.onPrimary(node);
    });
  }

  isAlive(): boolean {
    return this.node.server === this;
  }

  isWorking(): boolean {
    return this.isAlive() && this.trouble !== 'hung' && !this.node.host.isFrozen();
  }

  isWritable(): boolean {
    return !this.isStandby && this.status === 'ready' && this.isWorking() && this.node.canWrite();
  }

  later(waitMs: number, act: () => void): void {
    this.node.host.later(waitMs, () => {
      if (this.isAlive()) act();
    });
  }

  /** Does the work of the background processes. */
  advance(): void {
    if (!this.isWorking()) return;
    if (this.isStandby) this.#replay();
    else this.#releaseCommits();
    const { end } = lastRecord(this.data);
    if (this.status === 'stopping' && [...this.senders].every(({ flushed }) => flushed >= end))
      this.#finishShutdown();
    else if (end - lastCheckpoint(this.data).end > CHECKPOINT_BYTES) this.checkpoint();
  }

  reload(): void {
    this.settings = readSettings(this.node, this.options);
    if (this.settings['synchronous_standby_names'] === '') this.#hasStandbyNames = false;
    this.node.site.onReload(this.node);
    this.later(drawFrom(this.node.random, [1, 50], [50, 8000]), this.#readStandbyNames.bind(this));
  }

  append(kind: WalRecord['kind'], bytes = RECORD_BYTES, newTimeline?: number): WalRecord {
    const { timeline, end, index } = lastRecord(this.data);
    const record = {
      ...{
        kind,
        index: index + 1,
        timeline: newTimeline ?? timeline,
        start: end,
        end: end + bytes,
      },
      connections: Number(this.settings['max_connections']),
      serial: this.node.site.nextSerial(),
    };
    this.data.wal.push(record);
    return record;
  }

  commit(): void {
    this.#waiting.push(this.append('commit'));
    this.#releaseCommits();
  }

  /** Returns the standbys that may confirm the next commit, and how many of them must. */
  awaitedStandbys(): ReturnType<typeof readStandbyNames> {
    const waits = this.#hasStandbyNames && this.settings['synchronous_commit'] === 'on';
    return readStandbyNames(waits ? this.settings : {});
  }

  checkpoint(): void {
    if (!this.isWritable()) return;
    this.#readStandbyNames();
    const { start } = this.append('checkpoint');
    const limitMb = Number(this.settings['max_slot_wal_keep_size']);
    const retained = [...this.data.slots.values()].map(({ restart }) => restart);
    const needed = Math.max(
      Math.min(start, ...retained),
      limitMb < 0 ? 0 : start - limitMb * 2 ** 20,
    );
    this.data.oldest = Math.max(this.data.oldest, segmentStart(needed));
  }

  promote(): void {
    this.#isPromoting = true;
  }

  /** Ends the server without a checkpoint. */
  exit(): void {
    const { node } = this;
    if (!this.isAlive()) return;
    node.server = undefined;
    node.processes.delete(this.pid);
    node.host.log('PostgreSQL exits');
    node.host.services.setPromoted(node.site.resource, false);
  }

  /** Kills the postmaster. A busy backend continues until its statement ends. */
  leaveBackend(forMs: number): void {
    const { node } = this;
    const end = (): void => void node.processes.delete(pid);
    const pid: number = node.spawn({ name: 'postgres', words: ['postgres: app'], onSignal: end });
    node.host.later(forMs, end);
    this.exit();
  }

  #readStandbyNames(): void {
    this.#hasStandbyNames = this.settings['synchronous_standby_names'] !== '';
  }

  #releaseCommits(): void {
    if (this.#waiting.length === 0 || this.status !== 'ready') return;
    const { count, names } = this.awaitedStandbys();
    const flushed = [...this.senders]
      .filter(({ name, hasCaughtUp }) => hasCaughtUp && names.includes(name))
      .map((each) => each.flushed)
      .sort((a, b) => b - a);
    const confirmed = count > 0 ? (flushed[count - 1] ?? 0) : Infinity;
    const released = this.#waiting.filter(({ end }) => end <= confirmed);
    this.#waiting = this.#waiting.slice(released.length);
    for (const record of released) this.node.site.onCommit(this.node, record);
  }

  #replay(): void {
    const last = lastRecord(this.data);
    if (this.status !== 'ready' || this.obstacle !== undefined) return;
    if (last.connections > Number(this.settings['max_connections'])) {
      this.obstacle = 'paused';
      return;
    }
    // A long backlog takes several rounds.
    this.replayed = this.data.wal[this.replayed.index + between(this.node.random, 5, 40)] ?? last;
    if (this.replayed !== last) return;
    this.hasAskedForStream ||= this.settings['primary_conninfo'] !== '';
    if (this.#isPromoting && this.node.canWrite()) this.#leaveRecovery();
  }

  #leaveRecovery(): void {
    const { node } = this;
    let timeline = lastRecord(this.data).timeline + 1;
    while (node.has(`pg_wal/${walHistoryName(timeline)}`)) timeline += 1;
    this.append('other', RECORD_BYTES, timeline);
    this.isStandby = false;
    this.data.state = 'in production';
    this.#readStandbyNames();
    for (const name of ['standby', 'recovery']) node.files.delete(`${DATA}/${name}.signal`);
    node.host.log(`PostgreSQL leaves recovery on timeline ${timeline}`);
    this.later(between(node.random, 100, 10_000), this.checkpoint.bind(this));
    node.site.onPrimary(node);
  }

  #onSignal(signal: string): void {
    if (signal === 'SIGKILL') this.exit();
    else if (this.trouble === 'hung') return;
    else if (signal === 'SIGQUIT')
      this.later(between(this.node.random, 1, 100), this.exit.bind(this));
    else if (this.status !== 'stopping') this.#beginShutdown();
  }

  /** A fast shutdown of a primary waits until its standbys have the last checkpoint. */
  #beginShutdown(): void {
    this.#setStatus('stopping');
    if (this.isStandby || !this.node.canWrite()) return;
    this.append('checkpoint');
    this.data.state = 'shut down';
  }

  #finishShutdown(): void {
    if (this.isStandby) this.data.state = 'shut down in recovery';
    this.node.files.delete(`${DATA}/postmaster.pid`);
    this.exit();
  }

  #setStatus(status: Server['status']): void {
    this.status = status;
    const lines = [this.pid, DATA, 0, 5432, '/run/postgresql', '*', 0, status];
    this.node.files.set(`${DATA}/postmaster.pid`, lines.join('\n'));
  }
}
