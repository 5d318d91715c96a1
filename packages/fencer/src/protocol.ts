/** The fencer's inputs and effects. */
import type { CallId, NodeName, Note } from '@holdfast/base';
import type { FenceAgentRun, FenceOrder, FencingConfig, FencerResult } from '@holdfast/fencing';

export type FencerInput =
  | { readonly kind: 'configure'; readonly config: FencingConfig }
  /** Requests fencing of `target`. Identical requests in progress are merged, and each ID gets a result. */
  | ({ readonly kind: 'request'; readonly id: string } & FenceOrder)
  /** Checks whether the device can find the plug of `target`, without switching the power on or off. */
  | {
      readonly kind: 'drill';
      readonly id: string;
      readonly target: NodeName;
      readonly device: string;
    }
  /**
   * A device run has ended. `code` is the fence agent's exit code: 0 for success (status: on), 2 for status off, and
   * anything else for failure.
   */
  | {
      readonly kind: 'device-result';
      readonly call: CallId;
      readonly code: number;
      readonly output: string;
      readonly timedOut: boolean;
    }
  /** An administrator confirms that the target is off. Its pending requests complete as manually confirmed. */
  | { readonly kind: 'confirm'; readonly target: NodeName; readonly by: string }
  /**
   * Stops fencing the target because another node has fenced it or it has rejoined. A command that was already sent to
   * a device cannot be recalled, so the fencer waits for its result.
   */
  | { readonly kind: 'withdraw'; readonly target: NodeName; readonly why: string }
  /** The target has no power, so it cannot fence this node. Ends the delay that is in progress, if any. */
  | { readonly kind: 'power-lost'; readonly target: NodeName }
  | { readonly kind: 'tick' };

export type FencerEffect =
  | { readonly kind: 'run-device'; readonly call: CallId; readonly run: FenceAgentRun }
  | { readonly kind: 'kill-device'; readonly call: CallId }
  | FencerResult
  | Note;
