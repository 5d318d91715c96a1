/** The inputs and effects of the state machine that watches the client links. */
import type { Note } from '@holdfast/base';
import type { Cluster, ClusterNode } from '@holdfast/status';
import type { NetworkReport } from './gateway-decision.ts';
import type { HostInterface } from './interfaces.ts';
import type { NetworkQuery, QueryResult } from './round.ts';

export type LinkSituation = {
  readonly cluster: Cluster;
  readonly self: ClusterNode;
  /** A change of the interfaces must be a new list. */
  readonly interfaces: readonly HostInterface[];
  /** Returns the interfaces of this host to which a guest is attached. */
  readonly guestNics: (resource: string) => readonly string[];
  /** The reports of the other members. */
  readonly reports: readonly NetworkReport[];
  /** These attributes are published first, so that the scheduler never sees a dead link without them. */
  readonly holds?: ReadonlyMap<string, string>;
};

export type ClientLinkInput =
  | { readonly kind: 'review'; readonly situation: LinkSituation }
  /** The next review should follow at once. */
  | { readonly kind: 'queried'; readonly query: NetworkQuery; readonly result: QueryResult };

export type ClientLinkEffect =
  | { readonly kind: 'attribute'; readonly name: string; readonly value: string | null }
  /** The driver must respond with exactly one input `queried`. */
  | { readonly kind: 'query'; readonly query: NetworkQuery }
  | { readonly kind: 'monitor-due'; readonly resource: string }
  /** Clears the failed start of a resource on this node. */
  | { readonly kind: 'retry-start'; readonly resource: string }
  /** Every review ends with this node's current reports. */
  | { readonly kind: 'report'; readonly reports: readonly NetworkReport[] }
  /** A link is changing, so the next review is due early. */
  | { readonly kind: 'review-soon'; readonly delayMs: number }
  | Note;
