/** Passes the scheduler's result to the node and the decision history, and removes finished moves. */
import { milliseconds } from '@holdfast/base';
import { readNodeTransition } from '@holdfast/node';
import { endFinishedMoves } from './finished-moves.ts';
import type { NodeDriver } from '../node/driver.ts';
import type { ScheduleReply } from './worker.ts';
import { publishSchedulerFailure } from '../members/suspensions.ts';

export function takeSchedulerReply(
  world: NodeDriver,
  { recheckInMs, finishedMoves, decision, failure, ...reply }: ScheduleReply,
): void {
  const { decisions, node, scheduler } = world.parts;
  const recheck = recheckInMs === undefined ? undefined : milliseconds(recheckInMs);
  world.nodeInput({
    kind: 'scheduled',
    ...reply,
    recheckInMs: recheck,
    hasFailed: failure !== undefined,
  });
  publishSchedulerFailure(world, failure);
  const transition = readNodeTransition(node);
  if (transition !== undefined)
    void decisions.onAnswer({ seq: reply.seq, decision }, transition, scheduler);
  endFinishedMoves(world, finishedMoves);
}
