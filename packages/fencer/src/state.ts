/** The fencer's state, and the context of one step. */
import type { CallId, Instant, NodeName, Prng } from '@holdfast/base';
import type { FenceJob } from './job.ts';
import type { FencerEffect } from './protocol.ts';
import type { FencingConfig } from '@holdfast/fencing';

/** A check of whether one device can find a target, without switching the power on or off. */
export type FencerDrill = {
  readonly id: string;
  readonly target: NodeName;
  readonly device: string;
  readonly startedAt: Instant;
  /** Undefined while the drill is waiting for the device. */
  run: { readonly call: CallId; readonly killAt: Instant } | undefined;
};

export type FencerState = {
  config: FencingConfig;
  readonly dice: Prng;
  readonly jobs: Map<NodeName, FenceJob>;
  /**
   * Devices that were confirmed off for a target and have not been switched on since then. For example, one of two
   * power supplies may have been switched off before its fencing level failed. These devices are switched on again
   * after the next successful reboot.
   */
  readonly switchedOff: Map<NodeName, Set<string>>;
  drills: FencerDrill[];
  lastCall: number;
};

/** The context of one step: the state, the current time and the resulting effects. */
export type StepContext = {
  readonly state: FencerState;
  readonly now: Instant;
  readonly effects: FencerEffect[];
};
