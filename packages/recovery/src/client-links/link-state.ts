/**
 * Turns the observations of one link into the state that the node publishes.
 *
 * An address moves only from a node that is `down` to one that is `up` or `returned`. When a switch restarts, the nodes
 * lose and regain their links at slightly different times, and that combination must not occur in between. A link is
 * therefore `unsettled` for a moment after a loss, and for longer if it returns while no other node has one.
 */
import { type ClientLinkState, isUsableClientLink } from '@holdfast/status';
import type { LinkObservation } from './interfaces.ts';

/** A network manager that is restarted needs several seconds to configure the node's own address again. */
const LOSS_MS = { 'no-link': 500, 'no-subnet': 10_000, 'cut-off': 0 } as const;
const HOLD_MS = 15_000;
/** Each further loss within this period doubles the time for which the node is avoided. */
const MEMORY_MS = 600_000;
const LOSSES_MAX = 5;
const FLAPS = 3;
const FLAP_PERIOD_MS = 60_000;

/** `cut-off` means that the gateway responds only to other nodes, which has already been confirmed. */
export type LinkCondition = LinkObservation['condition'] | 'cut-off';

type LinkFacts = {
  readonly condition: LinkCondition;
  /** The state that all members currently have for this node. */
  readonly published: ClientLinkState | undefined;
  readonly peers: readonly (ClientLinkState | undefined)[];
  /** If true, a needless move restarts nothing, so it costs less than waiting for the other nodes to lose their links. */
  readonly isHotStandby?: boolean;
};

export class LinkHistory {
  #condition: LinkFacts['condition'] = 'up';
  #changedAt = -Infinity;
  #losses: readonly number[] = [];
  /** Whether the last loss has also affected every other node. */
  #wasShared = false;

  next({ condition, published, peers, isHotStandby }: LinkFacts, now: number): ClientLinkState {
    if (condition !== this.#condition) this.#change(condition, peers, now);
    const forMs = now - this.#changedAt;
    if (condition === 'up') return this.#stateWithLink(forMs, peers);
    // If the ring shares the link, an update is delivered only after the link has returned, when `down` would be wrong.
    if (published !== 'unsettled') return published === 'down' ? 'down' : 'unsettled';
    const isPrompt = isHotStandby === true && condition === 'no-link';
    return isPrompt || forMs >= LOSS_MS[condition] ? 'down' : 'unsettled';
  }

  #change(condition: LinkFacts['condition'], peers: LinkFacts['peers'], now: number): void {
    if (this.#condition === 'up')
      this.#losses = [...this.#losses.filter((at) => now - at < MEMORY_MS), now].slice(-LOSSES_MAX);
    this.#wasShared = !peers.some(isUsableClientLink);
    if (condition === 'up' && this.#wasShared) this.#losses = [];
    this.#condition = condition;
    this.#changedAt = now;
  }

  #stateWithLink(forMs: number, peers: LinkFacts['peers']): ClientLinkState {
    if (this.#wasShared) return forMs < HOLD_MS ? 'unsettled' : 'up';
    const flaps = this.#losses.filter((at) => this.#changedAt - at < FLAP_PERIOD_MS).length;
    if (flaps >= FLAPS && forMs < HOLD_MS && peers.includes('up')) return 'down';
    return forMs < HOLD_MS * 2 ** (this.#losses.length - 1) ? 'returned' : 'up';
  }
}
