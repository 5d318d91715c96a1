/**
 * Checks that a cut between the nodes of a settled pair takes down at most one of them, whichever are in standby or
 * banned, and that this is not the serving node if its peer has been taken out for a while. A peer that leaves standby
 * before it requests fencing can serve again, and does not yield (decision 39).
 */
import type { World } from '@holdfast/world';
import { type ClusterDesign, nodeNames, type Step } from '../scenario/scenario.ts';

const CHANGES: readonly string[] = ['standby', 'ban'];
const CUTS: readonly string[] = ['isolate', 'cut-one-way'];
/** The time within which both nodes know of a change, and after which a fault no longer has an effect. */
const SETTLE_MS = 30_000;

type Change = {
  readonly kind: string;
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
};

type Cut = {
  /** The change that has taken out one node, if the other one has to survive. */
  absence: Change | undefined;
  hasRequest?: boolean;
  victim?: string;
};

export class YieldingChecker {
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  readonly #changes: Change[] = [];
  #faultEndMs = -Infinity;
  #cut: Cut | undefined;

  constructor(world: World, cluster: ClusterDesign) {
    this.#world = world;
    this.#cluster = cluster;
    world.on('powered-off', ({ node }) => {
      this.#onDown(node);
    });
    world.on('note', ({ node, note }) => {
      if (note.event === 'fence-started') this.#onRequest(node);
    });
  }

  onStep({ kind, forMs = 0 }: Step, node: string): void {
    const now = this.#world.now();
    if (kind === 'slow-relays') return;
    if (CHANGES.includes(kind)) {
      this.#changes.push({ kind, node, fromMs: now, untilMs: now + forMs });
      return;
    }
    const isSettled = now > this.#faultEndMs + SETTLE_MS && this.#isTogether();
    this.#cut = isSettled && CUTS.includes(kind) ? { absence: this.#absence() } : undefined;
    this.#faultEndMs = Math.max(this.#faultEndMs, now + forMs);
  }

  #isTogether(): boolean {
    return this.#world.hosts.every(({ daemon }) => {
      const view = daemon?.node.controller.view;
      return view?.kind === 'agreed' && view.members.length === 2;
    });
  }

  #absence(): Change | undefined {
    const { properties } = this.#cluster;
    const now = this.#world.now();
    const [change, other] = this.#changes.filter(({ untilMs }) => untilMs > now - SETTLE_MS);
    if (change === undefined || other !== undefined) return undefined;
    if (change.fromMs > now - SETTLE_MS || change.untilMs <= now) return undefined;
    // The yield may not fit into the default `stonith-timeout`.
    if ('resume-policy' in properties) return undefined;
    const server = nodeNames(this.#cluster).find((name) => name !== change.node);
    const serving = this.#world.hosts.filter(({ services }) => services.active().length > 0);
    return serving.map(({ name }) => name).join() === server ? change : undefined;
  }

  /** Only the first request counts, because a wait that has begun is not shortened. The vote is yielded earlier. */
  #onRequest(node: string): void {
    const cut = this.#cut;
    if (cut?.absence?.node !== node || cut.hasRequest === true) return;
    cut.hasRequest = true;
    const isBack = cut.absence.kind === 'standby' && cut.absence.untilMs <= this.#world.now();
    if (isBack && this.#cluster.arbitrator === undefined) cut.absence = undefined;
  }

  #onDown(node: string): void {
    const cut = this.#cut;
    if (cut === undefined) return;
    if (cut.absence !== undefined && node !== cut.absence.node)
      this.#world.report('server-lost', `${node} went down in a cut, although only it can serve`);
    cut.victim ??= node;
    if (cut.victim !== node) this.#world.report('one-survivor', 'both nodes went down in one cut');
  }
}
