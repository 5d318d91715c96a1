/** Runs the rounds of requests on each client network. All addresses and guests on a network share its rounds. */
import { note } from '@holdfast/base';
import { isInSubnet } from '@holdfast/base/addresses';
import type { Separation } from '@holdfast/status';
import type { ClientNetwork } from './client-network.ts';
import { type Doubt, GatewayDecision, type NetworkReport } from './gateway-decision.ts';
import type { ClientLinkEffect } from './protocol.ts';
import type { NetworkQuery, QueryResult } from './round.ts';

/** `isUsable` is false while the node has no carrier or no address on a network that it had before. */
export type KnownNetwork = { readonly network: ClientNetwork; readonly isUsable: boolean };

type NetworkVerdict = {
  readonly separation: Separation | undefined;
  readonly doubt: Doubt | undefined;
};

type Situation = {
  readonly self: string;
  readonly networks: readonly KnownNetwork[];
  readonly floating: readonly string[];
  /** The reports of the other members. */
  readonly reports: readonly NetworkReport[];
  readonly now: number;
};

type Watched = { readonly decision: GatewayDecision; error?: string | undefined };

export class NetworkWatch {
  #watched = new Map<string, Watched>();

  /** Begins the rounds that are due, and returns this node's reports. */
  review(situation: Situation, out: ClientLinkEffect[]): readonly NetworkReport[] {
    const networks = new Map(situation.networks.map((each) => [keyOf(each.network), each]));
    const before = this.#watched;
    this.#watched = new Map();
    return [...networks].flatMap(([key, { network, isUsable }]) => {
      const watched = before.get(key) ?? { decision: new GatewayDecision(situation.self) };
      this.#watched.set(key, watched);
      if (isUsable) out.push(...queryIfDue(watched, network, situation));
      else watched.decision.interrupt();
      // To the other members, a node that cannot send requests looks like one with an older release.
      if (!isUsable || watched.error !== undefined) return [];
      return { ...watched.decision.report(), addresses: network.addresses, macs: network.macs };
    });
  }

  /** Returns the worst result of the networks, of which a guest may have several. */
  verdictOn(networks: readonly KnownNetwork[], now: number): NetworkVerdict {
    const decisions = networks.flatMap(
      ({ network }) => this.#watched.get(keyOf(network))?.decision ?? [],
    );
    const separations = decisions.flatMap((each) => each.separation(now) ?? []);
    const doubts = decisions.flatMap((each) => each.doubt(now) ?? []);
    return {
      separation: separations.find(({ kind }) => kind === 'cut-off') ?? separations[0],
      doubt: doubts.includes('evidence') ? 'evidence' : doubts[0],
    };
  }

  endRound({ network, peers }: NetworkQuery, result: QueryResult, out: ClientLinkEffect[]): void {
    const watched = this.#watched.get(keyOf(network));
    if (watched === undefined) return;
    const error = result.kind === 'failed' ? result.reason : undefined;
    if (error !== undefined && error !== watched.error) {
      const text = `cannot query the other nodes on ${network.nic}, so only its carrier is watched: ${error}`;
      out.push(note('warning', 'client-link', text));
    }
    watched.error = error;
    watched.decision.endRound(peers, result.kind === 'done' ? result.round : undefined);
  }
}

function queryIfDue(
  { decision }: Watched,
  network: ClientNetwork,
  { reports, floating, now }: Situation,
): readonly ClientLinkEffect[] {
  const neighbors = reports.filter(
    ({ addresses: [address = ''] }) =>
      isInSubnet(address, `${network.address}/${network.prefix}`) &&
      !network.addresses.includes(address),
  );
  const peers = decision.beginRound(neighbors, now);
  return peers === undefined ? [] : [{ kind: 'query', query: { network, peers, floating } }];
}

function keyOf({ nic, address }: ClientNetwork): string {
  return `${nic} ${address}`;
}
