/** The connection between the daemon and a plugin process: one JSON object per line on a socket pair. */
import type { Duplex } from 'node:stream';
import { isRecord, parseJson } from '@holdfast/base';

/** Node's own IPC channel is not used, because libraries write to it if they find `process.send`. */
export const PLUGIN_CHANNEL_FD = 3;
const MESSAGE_LENGTH_MAX = 16 * 2 ** 20;

export function sendPluginMessage(channel: Duplex, message: object): void {
  channel.write(`${JSON.stringify(message)}\n`);
}

/** Calls `onMessage` for each message. After an invalid or oversized one, calls `onInvalid` and stops reading. */
export function readPluginMessages(
  channel: Duplex,
  onMessage: (message: object) => void,
  onInvalid: () => void,
): void {
  let partial = '';
  const refuse = (): void => {
    onInvalid();
    channel.destroy();
  };
  // An error is followed by `close`, which both sides handle.
  channel.on('error', () => undefined);
  channel.setEncoding('utf8');
  channel.on('data', (chunk: string) => {
    const [first = '', ...rest] = chunk.split('\n');
    const lines = [partial + first, ...rest];
    partial = lines.pop() ?? '';
    const messages = lines.map(parse);
    for (const message of messages) if (message !== undefined) onMessage(message);
    if (messages.includes(undefined) || partial.length > MESSAGE_LENGTH_MAX) refuse();
  });
}

function parse(line: string): object | undefined {
  const value = parseJson(line);
  return isRecord(value) ? value : undefined;
}
