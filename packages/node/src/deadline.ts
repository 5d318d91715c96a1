import { earliestInstant, type Instant } from '@holdfast/base';
import { controllerDeadline } from '@holdfast/controller';
import { executorDeadline } from '@holdfast/executor';
import { fencerDeadline } from '@holdfast/fencer';
import { powerMonitorDeadline } from '@holdfast/power-monitor';
import { qdeviceClientDeadline } from '@holdfast/qdevice';
import { quorumDeadline } from '@holdfast/quorum';
import { borrowingDeadline } from './borrowing/connection.ts';
import type { NodeMachine } from './state.ts';

/**
 * Returns the time at which `stepNode` must be called with a tick if no other input arrives first, or undefined if no
 * timer is pending.
 */
export function nodeDeadline(state: NodeMachine): Instant | undefined {
  const { trust } = state;
  if (trust.kind === 'asking') return undefined;
  const deciding = earliestInstant(
    quorumDeadline(state.quorum),
    state.qdevice && qdeviceClientDeadline(state.qdevice),
    controllerDeadline(state.controller),
    borrowingDeadline(state),
  );
  if (trust.kind === 'void') return deciding;
  return earliestInstant(
    deciding,
    executorDeadline(state.executor),
    fencerDeadline(state.fencer),
    powerMonitorDeadline(state.power),
  );
}
