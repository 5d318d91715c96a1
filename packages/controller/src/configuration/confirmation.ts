/**
 * `commit confirmed`: the cluster undoes a change that nobody has confirmed in time. The mark is in the
 * configuration, and the DC looks at it: neither the shell nor the node that was asked is needed.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { BATCH_PROTOCOL } from '../command-codec.ts';
import { logControllerEvent } from '../emit-effects.ts';
import { type ControllerState, isDc } from '../state.ts';
import {
  unconfirmedCommitters,
  unconfirmedUntilMs,
  undoUnconfirmedCommits,
} from '../store/unconfirmed-commits.ts';
import {
  mayChangeConfiguration,
  proposeOperation,
  proposeOwnOperation,
} from './change-requests.ts';
import { confirmationDueAt } from './confirmation-time.ts';
import { answerOperatorRequest } from './proposals.ts';

/** A member's disk may have refused it: it is tried again. */
const AGAIN = milliseconds(5000);

/** When this member is to undo what waits for a confirmation; undefined: never, as it stands. */
export function undoDeadline(state: ControllerState): Instant | undefined {
  const untilMs = unconfirmedUntilMs(state.store.root);
  // Until the driver has told the time of day, nothing is known to be late.
  if (untilMs === undefined || state.wallOffsetMs === 0) return undefined;
  const { view, protocol } = state;
  // Until the members have agreed, nothing can be proposed, and the driver would be woken for it without end.
  if (view.kind !== 'agreed' || !view.isCounted) return undefined;
  // An older DC knows nothing of it: then every member proposes the same, and the first one has done it.
  const isOurs = isDc(state) || protocol < BATCH_PROTOCOL;
  if (!isOurs || !mayChangeConfiguration(state)) return undefined;
  const { undoAskedAt } = state.transitionRunner;
  const due = confirmationDueAt(state, untilMs);
  if (undoAskedAt === undefined) return due;
  const again = instantAfter(undoAskedAt, AGAIN);
  return again > due ? again : due;
}

export function undoCommitsInTime(state: ControllerState, now: Instant): void {
  const { root } = state.store;
  const untilMs = unconfirmedUntilMs(root);
  const due = undoDeadline(state);
  if (untilMs === undefined || due === undefined || due > now) return;
  state.transitionRunner.undoAskedAt = now;
  const { kept } = undoUnconfirmedCommits(root);
  const rest = kept.length === 0 ? '' : `; later changes by others to ${kept.join(', ')} are kept`;
  const text = `the change by ${unconfirmedCommitters(root).join(', ')} was not confirmed in time and is being rolled back${rest}`;
  logControllerEvent(state, kept.length === 0 ? 'notice' : 'warning', 'change-undone', text);
  const operation = { kind: 'undo-unconfirmed', untilMs } as const;
  const client = 'rollback of an unconfirmed change';
  proposeOwnOperation(state, `undo-${now}`, { operation, client }, now);
}

/** What waits is there to stay. */
export function confirmCommits(
  state: ControllerState,
  id: string,
  user: string,
  now: Instant,
): void {
  if (unconfirmedUntilMs(state.store.root) === undefined) {
    answerOperatorRequest(state, id, {
      kind: 'outcome',
      text: 'no change is awaiting confirmation',
    });
    return;
  }
  const note = { client: 'configure confirm' };
  proposeOperation(state, id, { operation: { kind: 'confirm' }, user, note }, now);
}
