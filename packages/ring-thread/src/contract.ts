/** The events and status of a ring host. */
import type { Note } from '@holdfast/base';
import type { LinksEffect, LinksStatus, PresenceEvent } from '@holdfast/links';
import type { RingStatus, RingEvent } from '@holdfast/totem';
import type { RingCryptoStatus } from './keys.ts';

export type HostLinkEvent =
  | PresenceEvent
  | Extract<
      LinksEffect,
      { kind: 'link-up' | 'link-down' | 'reachable' | 'unreachable' | 'silent' | 'heard' }
    >;

export type HostEvents = {
  /** Called with one batch of ring events, in order. */
  readonly onUp: (events: readonly RingEvent[]) => void;
  /**
   * Called if this node's payloads were refused. Receives the number of refused payloads and the reason for the last
   * refusal.
   */
  readonly onRefused: (count: number, text: string) => void;
  readonly onLink: (event: HostLinkEvent) => void;
  readonly onNote: (note: Note) => void;
  /** Called if the ring has stopped because of a violated invariant or a failure to persist required state. */
  readonly onBroken: (cause: unknown) => void;
};

export type HostStatus = {
  readonly ring: RingStatus;
  readonly links: LinksStatus;
  readonly sealing: RingCryptoStatus;
  /** Number of datagrams dropped because their source address does not belong to any node. */
  readonly strangers: number;
};
