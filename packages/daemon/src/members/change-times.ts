/** Tracks when the links and quorum last changed, as observed by this daemon. */
import { type ControllerState, lastVoteCount } from '@holdfast/controller';

type LinkEvent =
  | { readonly kind: 'link-up' | 'link-down'; readonly link: number; readonly peer: number }
  | { readonly kind: 'reachable' | 'unreachable' };

export class ChangeTimes {
  readonly #startedAtMs: number;
  readonly #links = new Map<string, number>();
  #isQuorate = false;
  quorumSinceMs: number;

  constructor(startedAtMs: number) {
    this.#startedAtMs = startedAtMs;
    this.quorumSinceMs = startedAtMs;
  }

  onLink(event: LinkEvent, atMs: number): void {
    if (event.kind === 'link-up' || event.kind === 'link-down')
      this.#links.set(`${event.link} ${event.peer}`, atMs);
  }

  /** Records a quorum change. `now` is called only if quorum has changed. */
  onQuorum(quorum: ControllerState['quorum'], now: () => number): void {
    const isQuorate = lastVoteCount(quorum).quorate;
    if (isQuorate === this.#isQuorate) return;
    this.#isQuorate = isQuorate;
    this.quorumSinceMs = now();
  }

  linkSinceMs(link: number, peer: number): number {
    return this.#links.get(`${link} ${peer}`) ?? this.#startedAtMs;
  }
}
