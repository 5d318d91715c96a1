/**
 * Decides whether this node is cut off from one client network although its carrier is up.
 *
 * Each node sends requests to the other nodes and, if one of them is silent, to the gateways. A node is cut off only if
 * it reaches no other node, while a node that cannot reach it keeps getting better responses from a gateway. Only the
 * node that is cut off draws that conclusion, so a silent gateway, or a peer that sends no requests, changes nothing.
 *
 * A report may be older than the gateway's failure, and the nodes' clocks differ. The other node therefore counts its
 * responses, and a count is evidence only if it has changed before a round of this node began that got no response.
 */
import type { Separation } from '@holdfast/status';
import type { Gateways } from './client-network.ts';

/** A member's report about one client network. A member without a link has none. */
export type NetworkReport = Gateways & {
  readonly node: string;
  /** The member's own addresses. The other members send their requests to the first. */
  readonly addresses: readonly string[];
  readonly macs: readonly string[];
  /** The members that did not respond in the last round. */
  readonly unreached: readonly string[];
  /** A gateway that responded in the last round. */
  readonly gateway: string | null;
  /** Whether that gateway has also returned an ICMP echo. */
  readonly hasEcho: boolean;
  /** Counts the rounds in which a gateway responded while another member needed that evidence. */
  readonly confirmations: number;
  readonly isCutOff: boolean;
};

export type RoundResult = Gateways &
  Pick<NetworkReport, 'unreached' | 'gateway' | 'hasEcho'> & {
    /** The gateways to which requests were sent. */
    readonly queried: readonly string[];
  };

/** `unverified`: nothing has responded since the node joined. `evidence`: another node gets better responses. */
export type Doubt = 'unverified' | 'evidence';

type CutOff = {
  readonly gateway: string;
  readonly rank: number;
  readonly peers: readonly NetworkReport[];
};

type Round = { readonly at: number; readonly peers: readonly NetworkReport[] };

const IDLE_ROUND_MS = 5000;
const DECIDING_ROUND_MS = 2000;
/** The evidence must last this long. */
const CONFIRM_MS = 6000;
/** A gateway or switch that has just restarted may serve one port before the other. */
const CONFIRM_AFTER_RESTART_MS = 15_000;
/** Without a further confirmation, the evidence expires. Another node needs less than this to provide the first. */
const EVIDENCE_AGE_MS_MAX = 10_000;
/** An undecided separation is reported before a service check can fail because of it. */
const REPORT_MS = 10_000;

const BEST_RANK = 2;

const NO_RESULT: RoundResult = {
  gateways: [],
  advertised: [],
  unreached: [],
  gateway: null,
  hasEcho: false,
  queried: [],
};

export class GatewayDecision {
  readonly #self: string;
  #last: Round | undefined;
  #running: Round | undefined;
  #result = NO_RESULT;
  #confirmations = 0;
  #evidence: { readonly since: number; readonly at: number } | undefined;
  /** Set until the network works again, if the other nodes have fared no better, or nothing is known yet. */
  #mayBeRestart = true;
  /** The time at which this node joined nodes that were on the network before it, until something responds. */
  #unverifiedSince: number | undefined;
  #aloneSince: number | undefined;
  /** The reports remain, so that the node notices its repair even if the other nodes have left. */
  #cutOff: CutOff | undefined;

  constructor(self: string) {
    this.#self = self;
  }

  /** Returns the members to query if a round is due. Exactly one call of `endRound` must then follow. */
  beginRound(
    reported: readonly NetworkReport[],
    now: number,
  ): readonly NetworkReport[] | undefined {
    const peers = reported.length > 0 ? reported : (this.#cutOff?.peers ?? []);
    this.#unverifiedSince ??= now;
    if (peers.length === 0) this.interrupt();
    if (peers.length === 0 || this.#running !== undefined) return undefined;
    if (!this.#isRoundDue(peers, now)) return undefined;
    this.#running = { at: now, peers };
    return peers;
  }

  /** `result` is undefined if the requests could not be sent, which is no evidence. */
  endRound(peers: readonly NetworkReport[], result: RoundResult | undefined): void {
    const round = this.#running;
    if (round?.peers !== peers) return;
    this.#running = undefined;
    this.#result = result ?? NO_RESULT;
    const { unreached } = this.#result;
    const rank = rankOf(this.#result);
    const isAlone = unreached.length === peers.length;
    const isExplained = peers.some(({ isCutOff }) => isCutOff);
    this.#aloneSince = isAlone && !isExplained ? (this.#aloneSince ?? round.at) : undefined;
    if (
      peers.some((each) => unreached.includes(each.node) && !each.isCutOff && rankOf(each) < rank)
    )
      this.#confirmations += 1;
    if (result === undefined) this.#evidence = undefined;
    else this.#weigh(round, isAlone);
    this.#last = round;
  }

  /** Discards the results when the node has no link or no peer. A node that is cut off remains so. */
  interrupt(): void {
    this.#last = undefined;
    this.#running = undefined;
    this.#result = NO_RESULT;
    this.#evidence = undefined;
    this.#mayBeRestart = true;
    this.#unverifiedSince = -Infinity;
    this.#aloneSince = undefined;
  }

  report(): Omit<NetworkReport, 'addresses' | 'macs'> {
    const { gateways, advertised, unreached, gateway, hasEcho } = this.#result;
    return {
      ...{ node: this.#self, gateways, advertised, unreached, gateway, hasEcho },
      confirmations: this.#confirmations,
      isCutOff: this.#cutOff !== undefined,
    };
  }

  separation(now: number): Separation | undefined {
    if (this.#cutOff !== undefined) return { kind: 'cut-off', gateway: this.#cutOff.gateway };
    if (now - (this.#aloneSince ?? now) < REPORT_MS) return undefined;
    return { kind: this.#result.gateway === null ? 'no-gateway' : 'has-gateway' };
  }

  /** Returns the reason why the node may be about to find that it is cut off, as after a reboot in the wrong VLAN. */
  doubt(now: number): Doubt | undefined {
    const since = this.#evidence?.at ?? this.#unverifiedSince ?? -Infinity;
    if (now - since >= EVIDENCE_AGE_MS_MAX) return undefined;
    return this.#evidence === undefined ? 'unverified' : 'evidence';
  }

  #isRoundDue(peers: readonly NetworkReport[], now: number): boolean {
    const isDeciding =
      this.#cutOff === undefined && peers.some((each) => this.#isUndecidedWith(each));
    return now - (this.#last?.at ?? -Infinity) >= (isDeciding ? DECIDING_ROUND_MS : IDLE_ROUND_MS);
  }

  /** Returns true if the two nodes disagree about each other or about the gateway. */
  #isUndecidedWith(peer: NetworkReport): boolean {
    const isUnreached = this.#result.unreached.includes(peer.node);
    if (peer.isCutOff) return false;
    return (
      isUnreached !== peer.unreached.includes(this.#self) ||
      (isUnreached && rankOf(this.#result) !== rankOf(peer))
    );
  }

  #noteResponse(): void {
    this.#cutOff = undefined;
    this.#evidence = undefined;
    this.#mayBeRestart = false;
    this.#unverifiedSince = -Infinity;
  }

  #weigh(round: Round, isAlone: boolean): void {
    const rank = rankOf(this.#result);
    if (!isAlone || rank >= (this.#cutOff?.rank ?? BEST_RANK)) {
      this.#noteResponse();
      return;
    }
    const apart = round.peers.filter(({ unreached }) => unreached.includes(this.#self));
    const witness = apart.find(
      (each) => rankOf(each) > rank && this.#result.queried.includes(each.gateway ?? ''),
    );
    if (witness === undefined) {
      this.#evidence = undefined;
      this.#mayBeRestart ||= apart.length > 0;
    } else this.#addEvidence(round, witness);
  }

  #addEvidence({ at, peers }: Round, witness: NetworkReport): void {
    const before = this.#last?.peers.find(({ node }) => node === witness.node) ?? witness;
    if (before.confirmations === witness.confirmations) return;
    const known = this.#evidence;
    const since = known !== undefined && at - known.at <= EVIDENCE_AGE_MS_MAX ? known.since : at;
    this.#evidence = { since, at };
    if (at - since >= (this.#mayBeRestart ? CONFIRM_AFTER_RESTART_MS : CONFIRM_MS))
      this.#cutOff = { gateway: witness.gateway ?? '', rank: rankOf(witness), peers };
  }
}

/**
 * Linux responds to ARP for its address on every interface, and so does a proxy, so a router may also respond in the
 * wrong VLAN. Its echo reply is routed, and arrives only in the right one. If it drops ICMP, ARP alone decides.
 */
function rankOf({ gateway, hasEcho }: Pick<NetworkReport, 'gateway' | 'hasEcho'>): number {
  if (gateway === null) return 0;
  return hasEcho ? BEST_RANK : 1;
}
