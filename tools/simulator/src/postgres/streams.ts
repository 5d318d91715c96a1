/** Streaming replication between simulated servers, and recovery from the WAL archive. */
import { between, drawFrom } from '@holdfast/world';
import { replicationPort } from '../volume/volume.ts';
import { hasRecord, lastRecord, MEGABYTE } from './data.ts';
import type { PostgresNode, Server, Stream } from './server.ts';

const BYTES_PER_ROUND = MEGABYTE;
/** The WAL that the socket buffers hold. */
const BUFFERED_BYTES_MAX = 4 * MEGABYTE;

export function canReach(from: PostgresNode, to: PostgresNode): boolean {
  const { network } = from.site.world;
  const [one, other] = [from.host.name, to.host.name];
  return (
    [from, to].every(({ host }) => host.isPowered() && !host.isFrozen()) &&
    network.isConnected(one, other) &&
    network.isConnected(replicationPort(one), replicationPort(other))
  );
}

/** Returns the server that accepts a new connection from the node, if there is one. */
export function connectTo(from: PostgresNode, connection: string): Server | undefined {
  const server = from.peerAt(connection)?.server;
  const accepts = server?.status === 'ready' && server.isWorking() && canReach(from, server.node);
  return accepts && server.trouble !== 'no-connections' ? server : undefined;
}

/** Advances the server's connections by one round trip. */
export function advanceStreams(server: Server): void {
  const now = server.node.site.world.now();
  for (const stream of server.senders)
    if (isBroken(stream, server, now)) server.senders.delete(stream);
  if (server.receiver !== undefined && isBroken(server.receiver, server, now))
    server.receiver = undefined;
  if (!isReceiving(server)) return;
  server.receiver ??= connect(server, now);
  if (server.receiver === undefined) readArchive(server);
  else exchange(server.receiver, now);
}

function isReceiving(server: Server): boolean {
  return server.isStandby && server.status === 'ready' && server.isWorking();
}

function isWanted({ receiver, connection, slot }: Stream): boolean {
  const { primary_conninfo: wanted, primary_slot_name: wantedSlot } = receiver.settings;
  return receiver.isAlive() && receiver.isStandby && connection === wanted && slot === wantedSlot;
}

/** One end notices at once that the other has closed the connection, but only if the network carries that news. */
function isBroken(stream: Stream, end: Server, now: number): boolean {
  const { sender, receiver, connection } = stream;
  const isLeft = !isWanted(stream);
  if (end === receiver && isLeft) return true;
  const isDropped =
    !sender.isAlive() || !sender.senders.has(stream) || receiver.receiver !== stream;
  if ((isLeft || isDropped) && canReach(sender.node, receiver.node)) return true;
  return (
    now - stream.heardAtMs > Number(/wal_sender_timeout=(\d+)/.exec(connection)?.[1] ?? 60_000)
  );
}

function connect(receiver: Server, now: number): Stream | undefined {
  const { node, data, settings } = receiver;
  const { primary_conninfo: connection = '', primary_slot_name: slot = '' } = settings;
  const last = lastRecord(data);
  if (receiver.replayed !== last || receiver.trouble === 'stalled' || !node.canWrite())
    return undefined;
  const sender = connectTo(node, connection);
  if (sender === undefined || !hasRecord(sender.data, last) || last.end < sender.data.oldest)
    return undefined;
  const isBusy = [...sender.senders].some((each) => each.slot === slot);
  if (slot !== '' && (isBusy || !sender.data.slots.has(slot))) return undefined;
  const stream = {
    ...{ sender, receiver, connection, slot, name: node.host.name, pid: sender.node.newPid() },
    ...{ flushed: last.end, replayed: last.end, hasCaughtUp: false, heardAtMs: now },
    ...drawDiskLoad(node, now),
    flushedAtMs: now,
  };
  sender.senders.add(stream);
  return stream;
}

/** A busy disk usually makes progress, so that the standby seems healthy while it stays behind. */
function drawDiskLoad(
  { site, random }: PostgresNode,
  now: number,
): Pick<Stream, 'busyUntilMs' | 'flushMs'> {
  if (site.design.hasSlowFlushes !== true || random.chance(1, 4))
    return { busyUntilMs: now, flushMs: 0 };
  return {
    busyUntilMs: now + between(random, 4000, 20_000),
    flushMs: drawFrom(random, [300, 1200], [300, 1200], [300, 1200], [1200, 20_000]),
  };
}

function exchange(stream: Stream, now: number): void {
  const { sender, receiver } = stream;
  if (!sender.isWorking() || !canReach(sender.node, receiver.node) || !receiver.node.canWrite())
    return;
  stream.heardAtMs = now;
  stream.flushed = lastRecord(receiver.data).end;
  stream.replayed = receiver.replayed.end;
  const slot = sender.data.slots.get(stream.slot);
  if (slot !== undefined) slot.restart = stream.flushed;
  const isBusy = now < stream.busyUntilMs;
  if (!isBusy || now - stream.flushedAtMs >= stream.flushMs) {
    transfer(sender, receiver, isBusy ? stream.flushed + 1 : Infinity);
    stream.flushedAtMs = now;
  }
  const backlog = lastRecord(sender.data).end - lastRecord(receiver.data).end;
  stream.hasCaughtUp ||= backlog <= (isBusy ? BUFFERED_BYTES_MAX : 0);
}

/** The archive has everything that the primary has recycled. */
function readArchive(server: Server): void {
  const { restore_command: command, primary_conninfo: connection = '' } = server.settings;
  const source = command === '' ? undefined : server.node.peerAt(connection)?.server;
  if (source !== undefined && hasRecord(source.data, lastRecord(server.data)))
    transfer(source, server, source.data.oldest);
}

function transfer(from: Server, { data }: Server, until: number): void {
  const limit = Math.min(until, lastRecord(data).end + BYTES_PER_ROUND);
  for (let next = from.data.wal[data.wal.length]; next !== undefined && next.start < limit;) {
    data.wal.push(next);
    next = from.data.wal[data.wal.length];
  }
}
