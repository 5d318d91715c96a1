/**
 * The replication link. Each node sends on its own TCP connection and receives on the peer's.
 *
 * The host closes the connections of a killed process, but a machine without power sends nothing. Connection errors
 * are therefore not reported to the state machine, which detects the loss of its peer by timeout.
 */
import { existsSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { DrbdConfig, DrbdMessage } from '@holdfast/simulated-drbd';

/** Messages are dropped while this many bytes are waiting to be sent, as can happen if the peer is frozen. */
const BUFFERED_BYTES_MAX = 32 * 1024 * 1024;

/** Listens for the peer, and returns the function that sends to it. The link is cut while `cutFile` exists. */
export function openLink(
  { local, peer, port }: DrbdConfig,
  cutFile: string,
  receive: (message: DrbdMessage) => void,
): (message: DrbdMessage) => void {
  createServer((socket) => {
    if (socket.remoteAddress !== peer.address) {
      socket.destroy();
      return;
    }
    const lines = createInterface({ input: socket });
    lines.on('error', () => undefined);
    lines.on('line', (line) => {
      const message = existsSync(cutFile) ? undefined : decodeMessage(line);
      if (message !== undefined) receive(message);
    });
  }).listen(port, local.address);

  let outgoing: Socket | undefined;
  return (message) => {
    if (existsSync(cutFile)) return;
    if (outgoing?.writable !== true) {
      outgoing = connect({ host: peer.address, port, localAddress: local.address, noDelay: true });
      outgoing.on('error', () => undefined).resume();
    }
    if (outgoing.writableLength < BUFFERED_BYTES_MAX) outgoing.write(encodeMessage(message));
  };
}

function encodeMessage(message: DrbdMessage): string {
  if (message.kind !== 'packet' || !('data' in message.packet))
    return `${JSON.stringify(message)}\n`;
  const data = Buffer.from(message.packet.data).toString('base64');
  return `${JSON.stringify({ ...message, packet: { ...message.packet, data } })}\n`;
}

/** Returns undefined for an incomplete message, which can occur if the peer is killed while sending. */
function decodeMessage(line: string): DrbdMessage | undefined {
  try {
    return JSON.parse(line, (key, value: unknown) =>
      key === 'data' && typeof value === 'string' ? Buffer.from(value, 'base64') : value,
    ) as DrbdMessage;
  } catch {
    return undefined;
  }
}
