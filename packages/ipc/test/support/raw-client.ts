/** A client that sends arbitrary bytes. */
import { createConnection } from 'node:net';
import { once } from 'node:events';

/** Sends raw bytes and returns everything received until the server closes the connection. */
export async function raw(path: string, bytes: string): Promise<string> {
  const socket = createConnection({ path });
  let text = '';
  socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
  socket.write(bytes);
  await once(socket, 'close');
  return text;
}
