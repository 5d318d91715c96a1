/** A model of how the volume agent completes the work of handlers that have failed. */
import { type DrbdStatus, isDrbdAwaitingFence, isDrbdUpToDate } from '@holdfast/drbd';
import {
  allowedNode,
  type ConstraintKind,
  createWords,
  deleteWords,
  peerState,
} from './constraint.ts';
import { agentStatusOf, type Context, type Procedure } from './procedure.ts';
import type { Replica } from './replica.ts';

const TIMEOUT_SHARE = 0.4;

export function* completeHandlers({ run, replica }: Context): Procedure<void> {
  const untilMs = run.machine.now() + run.op.timeoutMs * TIMEOUT_SHARE;
  if (hasStatus(replica, isDrbdAwaitingFence)) yield* resumeIo(replica, untilMs);
  else if (run.op.task === 'monitor') yield* removeStaleConstraint(replica, untilMs);
}

function hasStatus(replica: Replica, test: (status: DrbdStatus) => boolean): boolean {
  const status = replica.status();
  return status !== undefined && test(agentStatusOf(status));
}

function isOwn(replica: Replica, kind: ConstraintKind): boolean {
  return allowedNode(replica, kind) === replica.host.name;
}

function* create(replica: Replica, kind: ConstraintKind, untilMs: number): Procedure<boolean> {
  const { host, design } = replica;
  if (allowedNode(replica, kind) !== undefined) return isOwn(replica, kind);
  return yield { words: createWords(kind, design, host.name), untilMs };
}

function* resumeIo(replica: Replica, untilMs: number): Procedure<void> {
  const isPeerKnown = (): boolean => peerState(replica.host, replica.peer) !== undefined;
  if (!isPeerKnown() || !(yield* create(replica, 'original', untilMs))) return;
  if (!(yield { words: ['--bump'], untilMs }) || !isPeerKnown()) return;
  if (!isOwn(replica, 'original') || !hasStatus(replica, isDrbdAwaitingFence)) return;
  if (yield 'resume-io') replica.host.log('the volume agent has resumed I/O');
}

function* removeStaleConstraint(replica: Replica, untilMs: number): Procedure<void> {
  const { name } = replica.host;
  if (isOwn(replica, 'original') && hasStatus(replica, isDrbdUpToDate)) {
    if (!(yield* create(replica, 'copy', untilMs))) return;
    if (!(yield { words: deleteWords('original', replica.design, name), untilMs })) return;
  } else if (!isOwn(replica, 'copy')) return;
  if (hasStatus(replica, isDrbdUpToDate) || (yield* create(replica, 'original', untilMs)))
    yield { words: deleteWords('copy', replica.design, name), untilMs };
}
