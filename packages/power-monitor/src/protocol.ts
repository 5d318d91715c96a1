/** The power monitor's inputs and effects. */
import type { CallId, Instant, NodeId, NodeName, Note } from '@holdfast/base';
import type { FenceAgentRun, FencingConfig } from '@holdfast/fencing';
import type { NeighborEffect, NeighborInput } from './neighbor/protocol.ts';

export type PowerMember = {
  readonly id: NodeId;
  readonly name: NodeName;
  readonly incarnation: string;
  /** Changes whenever the machine boots. Undefined if the member runs a release that does not report it. */
  readonly bootId: string | undefined;
};

export type PowerMonitorInput =
  | { readonly kind: 'configure'; readonly config: FencingConfig }
  /** The members of a new view, including this node, in the order of their IDs. */
  /** `detectMs` is the time that the ring needs to notice a loss. */
  | {
      readonly kind: 'members';
      readonly members: readonly PowerMember[];
      readonly detectMs?: number;
    }
  /** A node that has left the membership is known to be down, possibly by a drill of these devices. */
  | { readonly kind: 'down'; readonly target: NodeName; readonly drilled?: readonly string[] }
  /** Nothing has arrived from the peer for `silentMs`. `silence` numbers the periods of silence. */
  | {
      readonly kind: 'silent';
      readonly peer: NodeId;
      readonly silence: number;
      readonly silentMs: number;
    }
  | { readonly kind: 'heard'; readonly peer: NodeId }
  /** The devices that the local fencer is using, and the nodes that any member is fencing. */
  | {
      readonly kind: 'fencing';
      readonly devices: readonly string[];
      readonly targets: readonly NodeName[];
    }
  /** A drill has switched off the target with these devices, the last of them at `offAt`. */
  | {
      readonly kind: 'drill-confirmed';
      readonly target: NodeName;
      readonly devices: readonly string[];
      readonly offAt: Instant;
    }
  /** The fencer has logged in to these devices successfully. */
  | { readonly kind: 'logged-in'; readonly devices: readonly string[] }
  | {
      readonly kind: 'device-result';
      readonly call: CallId;
      readonly code: number;
      readonly output: string;
    }
  | NeighborInput
  | { readonly kind: 'tick' };

export type PowerMonitorEffect =
  | { readonly kind: 'run-device'; readonly call: CallId; readonly run: FenceAgentRun }
  | { readonly kind: 'kill-device'; readonly call: CallId }
  /** Report the silence of these peers from now on. */
  | { readonly kind: 'watch-peers'; readonly peers: readonly NodeId[] }
  /** Form a ring without the peer, unless that period of silence has ended. */
  | { readonly kind: 'exclude-peer'; readonly peer: NodeId; readonly silence: number }
  /**
   * What a device has shown while its target was running: `power`; `no-power`; `starting`, which is no power from a
   * device that may soon correct itself; `no-load`, which is "on" with 0 W; or `survived`, if a drill has switched
   * it off.
   */
  | {
      readonly kind: 'path-finding';
      readonly target: NodeName;
      readonly device: string;
      readonly verdict: 'power' | 'no-power' | 'starting' | 'no-load' | 'survived';
      readonly text: string;
    }
  /** Store this text, and pass it to the next daemon. */
  | { readonly kind: 'persist-power-records'; readonly text: string }
  | NeighborEffect
  | Note;
