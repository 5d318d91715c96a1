/** Reads the state of the links for status output, without side effects. */
import type { NodeId } from '@holdfast/base';
import type { LinkCounters, LinksState } from './state.ts';

export type PathStatus = {
  readonly peer: NodeId;
  readonly link: number;
  readonly state: 'up' | 'down' | 'no-interface';
  /** Round-trip times in milliseconds, or undefined before the first sample. */
  readonly rttMs:
    | { readonly last: number; readonly mean: number; readonly min: number; readonly max: number }
    | undefined;
  /** The largest UDP payload in use. */
  readonly datagramBytes: number;
  /** Whether the path drops packets that fit the interface MTU. */
  readonly isNarrow: boolean;
  readonly datagramsSent: number;
  readonly datagramsReceived: number;
  /** Number of times that the path has gone down. */
  readonly downs: number;
};

export type LinksStatus = {
  readonly paths: readonly PathStatus[];
  readonly counters: Readonly<LinkCounters>;
};

export function linksStatus(state: LinksState): LinksStatus {
  const paths: PathStatus[] = [];
  for (const peer of state.peers.values()) {
    for (const { link, isUp, rtt, mtu, sent, received, downs } of peer.paths.values()) {
      const { last, mean, min, max } = rtt;
      paths.push({
        peer: peer.id,
        link,
        state: isUp ? 'up' : state.interfaces.has(link) ? 'down' : 'no-interface',
        rttMs: rtt.count === 0 ? undefined : { last, mean, min, max },
        datagramBytes: mtu.bytes,
        isNarrow: isUp && mtu.isNarrow,
        datagramsSent: sent,
        datagramsReceived: received,
        downs,
      });
    }
  }
  return { paths, counters: { ...state.counters } };
}
