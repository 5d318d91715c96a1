/** The messages, inputs and effects with which a pair uses ARP and neighbor discovery as evidence. */
import type { NodeName } from '@holdfast/base';
import type { FencingPair } from '@holdfast/fencing';

/** A node's permission for its peer to skip the fencing delay that protects the node. */
export type DelayWaiver = {
  /** A secret of 12 hexadecimal digits. By sending it back, the peer promises never to use this waiver. */
  readonly token: string;
  /** The addresses from which the node reaches its peer's fence devices. */
  readonly addresses: readonly string[];
  /** The longest delay of one fencing level. The waiver may be used for this long after the node is lost. */
  readonly delayMs: number;
};

/** The order of a fence race in which a waiver may be outstanding. Both times count from the loss of the membership. */
export type FencingTurns = {
  /** Until then, the waiver's holder may send "off". A holder that is later adds `yieldMs` to its delay. */
  readonly holderMs: number;
  /** Until then, the protected node waits. */
  readonly yieldMs: number;
};

/** Replaces the sender's previous announcement, and is repeated in every view. */
export type NeighborAnnouncement = {
  readonly waiver?: DelayWaiver | undefined;
  /** The reason why the sender does not waive its delay. If there still is a waiver, the peer must return it. */
  readonly obstacle?: string | undefined;
  /** Announced with the trial, so that the peer knows it even if it misses the waiver. */
  readonly turns?: FencingTurns | undefined;
  /** Asks the peer to probe these addresses, and to include the token once all of them respond. */
  readonly trial?: Omit<DelayWaiver, 'delayMs'> | undefined;
  /** The token of the peer's waiver, if the sender has returned it. */
  readonly returned?: string | undefined;
};

/** What the rest of the node knows about the pair. */
export type PairFacts = {
  /** The reason why these members cannot use waivers at all. */
  readonly obstacle: string | undefined;
  /** The reason why this node must not accept a waiver. It then fails every trial. */
  readonly hostObstacle?: string | undefined;
  readonly isServing: boolean;
  readonly isPeerServing: boolean;
  /** Whether the peer may be unable to take over the resources. */
  readonly isPeerRestricted: boolean;
  /** Whether a fence device may still execute a command of either node. */
  readonly isFencing: boolean;
  readonly priorityDelayMs: number;
  readonly addedDelay?: FencingPair['addedDelay'];
};

export type NeighborTask =
  /** Report the local addresses that lead to `hosts`, and then the arrival of a probe that carries the token. */
  | { readonly kind: 'listen'; readonly token: string; readonly hosts: readonly string[] }
  /** Send one probe to each address, and report after 250 ms which of them have responded. */
  | {
      readonly kind: 'probe';
      readonly addresses: readonly string[];
      readonly token: string | undefined;
    };

export type NeighborResult =
  | { readonly kind: 'listening'; readonly addresses: readonly string[] }
  | { readonly kind: 'received'; readonly token: string }
  | { readonly kind: 'probed'; readonly responding: readonly string[] }
  | { readonly kind: 'failed'; readonly reason: string };

export type NeighborInput =
  /** The machine has just been paused together with its clock. */
  | { readonly kind: 'paused' }
  | { readonly kind: 'pair'; readonly facts: PairFacts }
  | {
      readonly kind: 'announced';
      readonly from: NodeName;
      readonly announcement: NeighborAnnouncement;
    }
  | { readonly kind: 'neighbor-result'; readonly id: number; readonly result: NeighborResult };

export type NeighborEffect =
  | {
      readonly kind: 'announce';
      readonly to: NodeName;
      readonly announcement: NeighborAnnouncement;
    }
  /** Replaces the current task. Its results must carry `id`. */
  | {
      readonly kind: 'neighbor-task';
      readonly id: number;
      readonly task: NeighborTask | undefined;
    };

export type WaiverTerms = {
  readonly delayMs: number;
  readonly turns: FencingTurns;
  /** The hosts of the devices with which this node fences its peer. */
  readonly hosts: readonly string[];
  readonly obstacle: string | undefined;
};
