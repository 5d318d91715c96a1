/** The interface between a simulated daemon and its ring, which is either the real protocol or a model of it. */
import type { NodeId } from '@holdfast/base';
import type { PeerSilenceEvent } from '@holdfast/links';
import type { RingEvent } from '@holdfast/totem';
import type { Machine } from '../host/machine.ts';
import type { DaemonSettings } from '../spec.ts';

export type RingEngine = {
  start(): void;
  multicast(payload: Uint8Array, isSafe: boolean): void;
  configure(settings: DaemonSettings): void;
  watch(peers: readonly NodeId[]): void;
  /** Forms a ring without the peer, unless that period of silence has ended. */
  exclude(peer: NodeId, silence: number): void;
  /** Handles a freeze or an overdue token, as the ring thread does before it responds to the main thread. */
  refresh(): void;
  isOperational(): boolean;
  /** Returns the sequence number of the last ring during which this node was frozen. */
  voidUpTo(): number;
  /** Stops the ring. With `isClean`, the other members are notified first. */
  stop(isClean: boolean): void;
};

export type RingOwner = {
  readonly machine: Machine;
  readonly incarnation: number;
  readonly settings: DaemonSettings;
  /** The persistent ring sequence number. */
  readonly storage: { ringSeq: number };
  readonly deliver: (events: readonly RingEvent[]) => void;
  readonly onSilence: (event: PeerSilenceEvent) => void;
};

export type RingProvider = { createRing(owner: RingOwner): RingEngine };
