/** The corosync.conf timeouts that the controller needs to determine when a lost node has been reset. */
import type { Milliseconds } from '@holdfast/base';
import type { ControllerInput } from '@holdfast/controller';
import type { FencingRingTimes } from '@holdfast/fencing';
import type { NodeConfig } from './protocol.ts';

export function ringTimes({ frozenAfterMs, quorum: { device } }: NodeConfig): FencingRingTimes {
  return { tokenMs: frozenAfterMs, deviceTimeoutMs: device?.timeoutMs };
}

/** Applies a new token timeout and returns the corresponding input for the controller. */
export function ringTimesAfterReload(
  state: { config: NodeConfig },
  tokenMs: Milliseconds,
): ControllerInput {
  state.config = { ...state.config, frozenAfterMs: tokenMs };
  return { kind: 'ring-times', ringTimes: ringTimes(state.config) };
}
