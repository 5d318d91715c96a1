/** Chooses the size of ring messages. Each message is lost or received as a whole, however it is transported. */

/**
 * If datagrams can be at least this size, large messages are used because they require much less processing per byte.
 */
const LARGE_FROM = 8192;
const LARGE = 8000;
/** A message size that fits in one Ethernet packet with all headers. */
const SMALL = 1300;
const SMALLEST = 1100;
/** Size of the ring, bundle and encryption headers around a message. */
const AROUND = 120;

/** Returns the payload size of a message, given the datagram size that can be delivered to all peers. */
export function messageBytesFor(datagramBytes: number): number {
  if (datagramBytes >= LARGE_FROM) return LARGE;
  return Math.min(SMALL, Math.max(SMALLEST, datagramBytes - AROUND));
}
