/** The invariants of a node: those of its state machines, and those that relate the state machines to each other. */
import { InvariantError, resourceId } from '@holdfast/base';
import { checkControllerInvariants, checkControllerRuntimeInvariants } from '@holdfast/controller';
import { checkExecutorInvariants, isStateChangingOperation } from '@holdfast/executor';
import { checkFencerInvariants, checkFencerRuntimeInvariants } from '@holdfast/fencer';
import {
  checkQdeviceClientInvariants,
  checkQdeviceClientRuntimeInvariants,
} from '@holdfast/qdevice';
import { checkQuorumInvariants, checkQuorumRuntimeInvariants } from '@holdfast/quorum';
import type { NodeMachine } from './state.ts';

/**
 * Checks the invariants that no peer, file or operator can violate, in time proportional to the number of nodes. The
 * daemon runs this check after every step, before it performs the effects of the step.
 */
export function checkNodeRuntimeInvariants(state: NodeMachine): void {
  checkQuorumRuntimeInvariants(state.quorum);
  checkControllerRuntimeInvariants(state.controller);
  checkFencerRuntimeInvariants(state.fencer);
  if (state.qdevice !== undefined) checkQdeviceClientRuntimeInvariants(state.qdevice);
  checkControllerQuorum(state);
}

/** Checks all invariants of a node. Tests and the simulator run this check after every step. */
export function checkNodeInvariants(state: NodeMachine): void {
  checkQuorumInvariants(state.quorum);
  checkControllerInvariants(state.controller);
  checkFencerInvariants(state.fencer);
  checkExecutorInvariants(state.executor);
  if (state.qdevice !== undefined) checkQdeviceClientInvariants(state.qdevice);
  checkControllerQuorum(state);
  checkVoters(state);
  checkExecutedOperations(state);
  checkOrderedOperations(state);
}

function checkControllerQuorum({ controller, quorum }: NodeMachine): void {
  const { view } = controller;
  if (view.kind !== 'agreed') return;
  if (view.ringSeq !== quorum.ringSeq)
    throw new InvariantError(
      `the votes are counted for the agreed view: view of ring ${view.ringSeq}, votes of ring ${quorum.ringSeq}`,
    );
  const isQuorate = quorum.isQuorate && quorum.pendingUntil === undefined;
  if (controller.quorum.kind === 'quorate' && !isQuorate)
    throw new InvariantError(
      `the controller assumes quorum only if the vote count grants it: view ${view.id}`,
    );
}

function checkVoters({ controller: { view }, quorum, qdevice }: NodeMachine): void {
  if (view.kind !== 'agreed') return;
  const { members, ringSeq } = quorum;
  if (members.length !== view.members.length || members.some(({ id }, i) => id !== view.members[i]))
    throw new InvariantError(
      `the voters are the members of the view: voters ${members.map(({ id }) => id).join(', ')}, members ${view.members.join(', ')}`,
    );
  if (qdevice?.ring !== undefined && qdevice.ring.id.seq !== ringSeq)
    throw new InvariantError(
      `the arbitrator votes on the current ring: ring ${qdevice.ring.id.seq} reported, now in ring ${ringSeq}`,
    );
}

/** The controller discards the result of an operation that it does not know, so the cluster would never learn of it. */
function checkExecutedOperations({ executor, controller, trust }: NodeMachine): void {
  for (const { running, queue } of executor.lanes.values()) {
    const op = running?.kind === 'alive' ? running.op : undefined;
    if (op?.intervalMs === 0 && !controller.local.running.has(op.userData))
      throw new InvariantError(
        `the controller waits for every running operation: ${op.task} of ${op.resource}`,
      );
    if (trust.kind !== 'void') continue;
    const stale = queue.find((each) => isStateChangingOperation(each.op.task))?.op;
    if (stale !== undefined)
      throw new InvariantError(
        `no change from before a freeze remains queued: ${stale.task} of ${stale.resource}`,
      );
  }
}

function checkOrderedOperations({ executor, controller }: NodeMachine): void {
  for (const [key, { resource, task, intervalMs }] of controller.local.running) {
    if (intervalMs > 0) continue;
    const lane = executor.lanes.get(resourceId(resource));
    if (lane?.running?.op.userData === key) continue;
    if (lane?.queue.some(({ op }) => op.userData === key) !== true)
      throw new InvariantError(
        `every operation that the controller waits for is queued or running: ${task} of ${resource}`,
      );
  }
}
