/** A pool of buffers for outgoing datagrams. A buffer is reused after its datagram has been sent. */

/** Large enough for any datagram. */
const ROOM_BYTES = 65_536;
/** Maximum number of pooled buffers. Memory for any additional datagrams is allocated on demand. */
const ROOMS = 64;

export class RingBufferPool {
  readonly #free: Buffer[] = [];
  #made = 0;

  /** Returns a buffer, or undefined if all are in use. */
  acquire(): Buffer | undefined {
    const free = this.#free.pop();
    if (free !== undefined || this.#made >= ROOMS) return free;
    this.#made += 1;
    return Buffer.allocUnsafeSlow(ROOM_BYTES);
  }

  release(room: Buffer): void {
    this.#free.push(room);
  }
}
