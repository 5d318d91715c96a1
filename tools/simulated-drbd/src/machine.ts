/** The state machine of one simulated DRBD node. */
import { instant, type Instant } from '@holdfast/base';
import { onDiskCondition } from './attachment.ts';
import { completeDiskRequests, diskDeadline } from './backing.ts';
import { onCommand, runCommands } from './commands.ts';
import { checkConnection, connectionDeadline } from './connection.ts';
import { onDeviceRequest, submitWrites, writeDeadline } from './device.ts';
import { onFencePeerExited } from './fencing.ts';
import { onMessage } from './packets.ts';
import type { DrbdState, Step } from './state.ts';
import type { DrbdEffect, DrbdInput } from './types.ts';

/** Applies one input to `state`, which is changed in place, and returns the effects in the order of execution. */
export function stepDrbd(state: DrbdState, input: DrbdInput, now: Instant): readonly DrbdEffect[] {
  const step: Step = { state, now, effects: [] };
  const before = state.metadata;
  applyInput(step, input);
  completeDiskRequests(step);
  submitWrites(step);
  const { disk, session } = state;
  runCommands(step);
  // A command may have removed the disk or the peer for which a write was waiting.
  if (state.disk !== disk || state.session !== session) submitWrites(step);
  const { metadata } = state;
  // The metadata is stored first, so neither the disk nor the peer ever gets ahead of it.
  if (metadata !== before && metadata !== undefined)
    step.effects.unshift({ kind: 'store-metadata', metadata });
  return step.effects;
}

/** Returns the time at which the driver must send the next `tick`, or undefined if none is needed. */
export function nextDrbdDeadline(state: DrbdState): Instant | undefined {
  const at = Math.min(
    connectionDeadline(state) ?? Infinity,
    writeDeadline(state) ?? Infinity,
    diskDeadline(state) ?? Infinity,
  );
  return at === Infinity ? undefined : instant(at);
}

function applyInput(step: Step, input: DrbdInput): void {
  switch (input.kind) {
    case 'tick':
      checkConnection(step);
      break;
    case 'message':
      onMessage(step, input.message);
      break;
    case 'command':
      onCommand(step, input.id, input.args);
      break;
    case 'device':
      onDeviceRequest(step, input.id, input.request);
      break;
    case 'fence-peer-exited':
      onFencePeerExited(step, input.id, input.code);
      break;
    case 'disk':
      onDiskCondition(step, input.condition);
      break;
    case 'configure':
      step.state.config = { ...step.state.config, fencing: input.fencing };
      break;
    case 'set-fencing':
      step.state.fencing = input.fencing;
      break;
  }
}
