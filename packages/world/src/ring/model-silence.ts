/** A model of the link layer's detection of silent peers, for simulations that do not run the link layer. */
import type { NodeId } from '@holdfast/base';
import type { RingOwner } from './engine.ts';

const SILENT_AFTER_MS = 300;

type Watch = { heardAt: number; silence: number | undefined };

export class ModelSilence {
  readonly #owner: RingOwner;
  readonly #canHear: (peer: NodeId) => boolean;
  readonly #watches = new Map<NodeId, Watch>();
  #silences = 0;

  /** `canHear` returns true if the peer's daemon is running and its datagrams reach this node. */
  constructor(owner: RingOwner, canHear: (peer: NodeId) => boolean) {
    this.#owner = owner;
    this.#canHear = canHear;
  }

  watch(peers: readonly NodeId[]): void {
    for (const [peer, watch] of this.#watches) {
      if (peers.includes(peer)) continue;
      this.#watches.delete(peer);
      this.#hear(peer, watch);
    }
    for (const peer of peers)
      if (!this.#watches.has(peer))
        this.#watches.set(peer, { heardAt: this.#owner.machine.now(), silence: undefined });
  }

  /** Must be called several times within `SILENT_AFTER_MS`. */
  poll(): void {
    const now = this.#owner.machine.now();
    for (const [peer, watch] of this.#watches) {
      if (this.#canHear(peer)) this.#hear(peer, watch);
      else if (watch.silence === undefined && now - watch.heardAt >= SILENT_AFTER_MS) {
        this.#silences += 1;
        watch.silence = this.#silences;
        this.#owner.onSilence({
          kind: 'silent',
          peer,
          silence: watch.silence,
          silentMs: now - watch.heardAt,
        });
      }
    }
  }

  isStillSilent(peer: NodeId, silence: number): boolean {
    return this.#watches.get(peer)?.silence === silence && !this.#canHear(peer);
  }

  #hear(peer: NodeId, watch: Watch): void {
    watch.heardAt = this.#owner.machine.now();
    if (watch.silence === undefined) return;
    watch.silence = undefined;
    this.#owner.onSilence({ kind: 'heard', peer });
  }
}
