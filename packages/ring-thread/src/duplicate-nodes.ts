/**
 * Datagrams of another incarnation of a node, while its current one is running. A few are late; where they
 * keep coming, a second daemon runs under the same nodeid, and all its datagrams are rejected.
 */
import type { Instant, NodeId, Note } from '@holdfast/base';
import { note } from '@holdfast/base';

/** Late datagrams are not later than this, in ms. */
const LATE_MS = 10_000;
/** Longer without one, and it is over. */
const GAP_MS = 5000;
const TOLD_EVERY_MS = 600_000;

type Double = { since: Instant; last: Instant; toldAt: number };

export class DuplicateNodeDetector {
  readonly #seen = new Map<NodeId, Double>();
  readonly #tell: (note: Note) => void;

  constructor(tell: (note: Note) => void) {
    this.#tell = tell;
  }

  /** A datagram was rejected; where it came from an incarnation that is over, `node` is its sender. */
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
    const text = `two daemons are running as node ${node}, and the messages of one are ignored; give each host its own nodeid, or stop one of the daemons`;
    this.#tell(note('error', 'two-of-one-node', text));
  }
}
