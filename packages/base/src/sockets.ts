/** `@holdfast/base/sockets` reads the kernel's tables of sockets, and tells whether a server takes its clients. */
import { open } from 'node:fs/promises';
import { SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import { hasErrorCode } from './errors/text.ts';

export type SocketProtocol = 'tcp' | 'udp';

export type HostSocket = {
  readonly address: string;
  readonly port: number;
  readonly peerPort: number;
  /** Identifies a connection among those of its port. */
  readonly peer: string;
  /** A `waiting` connection has not been accepted by the server, and a `taken` one has. */
  readonly state: 'listening' | 'connecting' | 'waiting' | 'taken';
  /** The waiting connections of a TCP listener, or the unread bytes of any other socket. */
  readonly queued: number;
  /** The datagrams that a UDP socket has dropped. */
  readonly drops: number;
  readonly inode: string;
};

export type DatagramQueue = Pick<HostSocket, 'queued' | 'drops' | 'inode'>;

/** The sockets of one TCP port. The kernel's table is not a snapshot, so the listeners are read again at the end. */
export type PortSockets = {
  readonly sockets: readonly HostSocket[];
  readonly finalListeners: readonly HostSocket[];
};

/** The state of one server's listeners and connections. */
export type AcceptQueue = {
  readonly length: number;
  readonly finalLength: number;
  readonly waiting: ReadonlySet<string>;
  readonly taken: ReadonlySet<string>;
};

const LISTENING = { tcp: '0A', udp: '07' };
const HEADING = /^ *s[lk] /;
const SYN_RECEIVED = '03';
/** The other states of a connection follow the server's `close`. */
const ESTABLISHED_OR_CLOSE_WAIT = ['01', '08'];

/** Returns the listening sockets. The kernel lists those of TCP first, so a large number of connections costs nothing. */
export async function readListeningSockets(
  protocol: SocketProtocol,
): Promise<readonly HostSocket[]> {
  const listeners: HostSocket[] = [];
  for (const table of [protocol, `${protocol}6`])
    for await (const fields of readRows(table)) {
      if (fields[3] === LISTENING[protocol]) listeners.push(socketOf(fields, protocol));
      else if (protocol === 'tcp') break;
    }
  return listeners;
}

/** Returns the sockets that receive whole frames, as those of a DHCP server do. Their table does not count drops. */
export async function readPacketSockets(): Promise<readonly DatagramQueue[]> {
  const sockets: DatagramQueue[] = [];
  for await (const fields of readRows('packet'))
    sockets.push({ queued: Number(fields[6]), drops: 0, inode: fields[8] ?? '0' });
  return sockets;
}

export async function readPortSockets(port: number): Promise<PortSockets> {
  const sockets: HostSocket[] = [];
  for (const table of ['tcp', 'tcp6'])
    for await (const fields of readRows(table))
      if (portOf(fields[1]) === port) sockets.push(socketOf(fields, 'tcp'));
  const finalListeners = (await readListeningSockets('tcp')).filter((each) => each.port === port);
  return { sockets, finalListeners };
}

export function isWildcardAddress(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

/** Returns the queue of the server that a connection to `address` reaches. */
export function acceptQueueOf(
  { sockets, finalListeners }: PortSockets,
  address: string,
): AcceptQueue {
  const bound = new Set(finalListeners.map((each) => each.address));
  const serverOf = (each: string): string =>
    bound.has(each) && !isWildcardAddress(each) ? each : 'any';
  const select = (all: readonly HostSocket[], state: HostSocket['state']): readonly HostSocket[] =>
    all.filter((each) => each.state === state && serverOf(each.address) === serverOf(address));
  const lengthOf = (all: readonly HostSocket[]): number =>
    select(all, 'listening').reduce((sum, { queued }) => sum + queued, 0);
  return {
    length: lengthOf(sockets),
    finalLength: lengthOf(finalListeners),
    waiting: new Set(select(sockets, 'waiting').map(({ peer }) => peer)),
    taken: new Set(select(sockets, 'taken').map(({ peer }) => peer)),
  };
}

/**
 * Returns true if the server has accepted a connection in between. The queue of an overloaded server stays full, so its
 * length alone does not show that. Only an accept shortens a queue, even if a client gives up, so a queue has also moved
 * if more connections have entered it than it has grown by.
 */
export function hasQueueMoved(before: AcceptQueue, after: AcceptQueue): boolean {
  const entered = [...after.waiting].filter((peer) => !before.waiting.has(peer)).length;
  return (
    before.length + entered > after.finalLength ||
    [...after.taken].some((peer) => !before.taken.has(peer))
  );
}

async function* readRows(table: string): AsyncGenerator<readonly string[]> {
  const file = await open(`/proc/net/${table}`).catch((cause: unknown) => {
    // A kernel without IPv6 or packet sockets lacks their tables.
    if (!hasErrorCode(cause, 'ENOENT')) throw cause;
  });
  try {
    for await (const line of file?.readLines({ highWaterMark: 4096 }) ?? [])
      if (!HEADING.test(line)) yield line.trim().split(/ +/);
  } finally {
    await file?.close();
  }
}

function socketOf(fields: readonly string[], protocol: SocketProtocol): HostSocket {
  const [, local = '', peer = '', state = '', queues = ''] = fields;
  const inode = fields[9] ?? '0';
  return {
    address: addressOf(local),
    port: portOf(local),
    peerPort: portOf(peer),
    peer,
    state: state === LISTENING[protocol] ? 'listening' : connectionState(state, inode),
    queued: parseInt(queues.slice(queues.indexOf(':') + 1), 16),
    drops: protocol === 'udp' ? Number(fields[12]) : 0,
    inode,
  };
}

/** A connection gets an inode when the server accepts it. */
function connectionState(state: string, inode: string): HostSocket['state'] {
  if (state === SYN_RECEIVED) return 'connecting';
  return inode === '0' && ESTABLISHED_OR_CLOSE_WAIT.includes(state) ? 'waiting' : 'taken';
}

function portOf(endpoint = ''): number {
  return parseInt(endpoint.slice(-4), 16);
}

/** An IPv4 address of an IPv6 socket is returned in its IPv4 form. */
function addressOf(endpoint: string): string {
  const bytes = Buffer.from(endpoint.slice(0, -5), 'hex');
  if (endianness() === 'LE') bytes.swap32();
  if (bytes.length === 4) return bytes.join('.');
  const address = bytes.toString('hex').replace(/(.{4})(?!$)/g, '$1:');
  return new SocketAddress({ address, family: 'ipv6' }).address.replace(/^::ffff:(?=.*\.)/, '');
}
