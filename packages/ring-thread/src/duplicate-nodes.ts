/**
 * Detects two daemons that are running with the same nodeid. A few datagrams from another incarnation of a running
 * node may simply be late. If they keep arriving, a second daemon is running, and all of its datagrams are being
 * rejected.
 */
import type { Instant, NodeId, Note } from '@holdfast/base';
import { note } from '@holdfast/base';

/** Maximum age of a late datagram, in milliseconds. */
const LATE_MS = 10_000;
/** If the gap between rejected datagrams is longer than this, detection starts over. */
const GAP_MS = 5000;
const TOLD_EVERY_MS = 600_000;

type Double = { since: Instant; last: Instant; toldAt: number };

export class DuplicateNodeDetector {
  readonly #seen = new Map<NodeId, Double>();
  readonly #tell: (note: Note) => void;

  constructor(tell: (note: Note) => void) {
    this.#tell = tell;
  }

  /** Records a rejected datagram. `node` is the sender if the datagram came from a superseded incarnation. */
  onRejectedDatagram(node: NodeId | undefined, now: Instant): void {
    if (node === undefined) return;
    const seen = this.#seen.get(node);
    if (seen === undefined) {
      this.#seen.set(node, { since: now, last: now, toldAt: -Infinity });
      return;
    }
    if (now - seen.last > GAP_MS) seen.since = now;
    seen.last = now;
    if (now - seen.since < LATE_MS || now - seen.toldAt < TOLD_EVERY_MS) return;
    seen.toldAt = now;
    const text = `two daemons are running as node ${node}, and messages from one of them are being ignored; give each host its own nodeid, or stop one of the daemons`;
    this.#tell(note('error', 'two-of-one-node', text));
  }
}
