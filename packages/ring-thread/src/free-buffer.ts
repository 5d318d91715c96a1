/**
 * Frees the memory of a buffer immediately. The garbage collector is driven more by the number of objects than by
 * their size, and lets 32 MB of large buffers accumulate before it runs.
 */
import { MessageChannel } from 'node:worker_threads';

/** Smaller buffers are not worth freeing explicitly. */
const WORTH_BYTES = 4096;

/** A message posted to a closed port is dropped, and the buffers transferred with it are freed. */
const nowhere = closedPort();

/** Frees a buffer. Afterward, the buffer and all of its views are empty. */
export function freeArrayBuffer(buffer: ArrayBuffer): void {
  if (buffer.byteLength >= WORTH_BYTES) nowhere.postMessage(undefined, [buffer]);
}

function closedPort(): MessageChannel['port1'] {
  const { port1 } = new MessageChannel();
  port1.close();
  return port1;
}
