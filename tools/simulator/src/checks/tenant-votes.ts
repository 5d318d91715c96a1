/** Checks the votes that the arbitrator gives to the nodes of a tenant. See `steps/tenants.ts`. */
import {
  hasExclusiveQdeviceVote,
  type QdeviceClientState,
  qdeviceVoteEnd,
} from '@holdfast/qdevice';
import type { World } from '@holdfast/world';

/** `quorum.device.timeout`, by which the other partition prolongs its wait for a watchdog. */
const LATE_HEARTBEATS = 1.25;
/** The time within which the arbitrator must decide if nothing changes. */
const DECISION_HEARTBEATS = 4;

export class TenantVoteChecker {
  readonly #world: World;
  readonly #nodes: () => readonly QdeviceClientState[];
  /** The expiration time of the last positive vote of each node. */
  readonly #voteEnds = new WeakMap<QdeviceClientState, number>();
  /** The nodes that have had the vote alone since the whole cluster last formed a ring. */
  readonly #soleVoters = new Set<number>();
  #situation = '';
  #undecidedSince = 0;

  constructor(world: World, nodes: () => readonly QdeviceClientState[]) {
    this.#world = world;
    this.#nodes = nodes;
  }

  /** Reports `divided-vote`. */
  onVote(node: QdeviceClientState): void {
    const { told, ring, config } = node;
    if (ring?.members.length === config.nodes.length) this.#soleVoters.clear();
    if (told?.cast !== 'yes' || ring === undefined) return;
    this.#voteEnds.set(node, told.until);
    if (ring.members.length === 1) this.#soleVoters.add(config.self);
    for (const other of this.#nodes()) {
      const why = ring.members.includes(other.config.self)
        ? undefined
        : this.#conflict(node, other);
      if (why !== undefined)
        this.#world.report(
          'divided-vote',
          `node ${config.self} of ${config.clusterName} has the vote, but node ${other.config.self} ${why}`,
        );
    }
  }

  /** Reports `withheld-vote` if all nodes stay connected, and no partition gets the vote although one is entitled. */
  checkProgress(): void {
    const nodes = this.#nodes();
    const now = this.#world.now();
    const situation = nodes
      .map(({ connection, ring, heuristics }) => `${connection} ${ring?.id.seq} ${heuristics}`)
      .join();
    const entitled = nodes.find(
      ({ ring, config }) =>
        config.algorithm === 'lms' || 2 * (ring?.members.length ?? 0) >= config.nodes.length,
    );
    const isUndecided = nodes.every(
      (each) =>
        each.phase.kind === 'ready' &&
        !this.#counts(each) &&
        now - (each.provenAt ?? 0) < each.config.heartbeatMs,
    );
    if (!isUndecided || situation !== this.#situation) this.#undecidedSince = now;
    this.#situation = situation;
    if (entitled && now - this.#undecidedSince > DECISION_HEARTBEATS * entitled.config.heartbeatMs)
      this.#world.report(
        'withheld-vote',
        `no partition of ${entitled.config.clusterName} gets the vote`,
      );
  }

  #counts(node: QdeviceClientState): boolean {
    const isCast = node.told?.cast === 'yes' || node.counted === 'yes';
    return isCast && this.#world.now() < (this.#voteEnds.get(node) ?? 0);
  }

  #conflict(node: QdeviceClientState, other: QdeviceClientState): string | undefined {
    if (this.#counts(other)) return 'counts it as well';
    const waitEnd = other.told?.cast === 'waiting' ? qdeviceVoteEnd(other) : undefined;
    const leftMs = Math.max(waitEnd ?? 0, other.grace?.until ?? 0) - this.#world.now();
    if (leftMs > LATE_HEARTBEATS * other.config.heartbeatMs)
      return `may feed its watchdog for ${leftMs} ms more`;
    const skipsDelay =
      node.config.nodes.length === 2 && node.isVoteUnbroken && hasExclusiveQdeviceVote(node);
    return skipsDelay && this.#soleVoters.has(other.config.self)
      ? 'has had it unnoticed'
      : undefined;
  }
}
