/**
 * Rate-limits attempts to form a ring with nodes that repeatedly fail to join even though their messages arrive.
 *
 * Such failures occur if a link works in only one direction or if two members cannot reach each other. Each attempt
 * stalls all members for a consensus timeout, so joins from such nodes are answered with exponential backoff, which
 * lets the ring operate between attempts (T1.92).
 */
import { instantAfter, milliseconds, type NodeId } from '@holdfast/base';
import type { JoinMessage } from './message.ts';
import { emitNote } from './outbox.ts';
import type { RingState } from './state.ts';

/** Number of failed attempts after which a node's joins are answered less often. */
const IN_VAIN_MAX = 3;
/** The ring operates for at least this long between attempts. Members must agree on a view and feed their watchdogs. */
const UNHEEDED_MS_MIN = 1500;
/** Maximum time for which a node's joins are ignored. */
const UNHEEDED_MS_MAX = 30_000;

/** Marks a node that has been heard from but from which no join has been received. */
export const NO_JOIN = -1;

/** Called when a ring is installed. Counts a failed attempt for each proposed node that is not a member. */
export function noteExclusion(state: RingState, members: readonly NodeId[]): void {
  for (const id of new Set([...state.processors, ...state.failed])) {
    // Joins may name nodes that are not configured. Those are not recorded.
    if (!members.includes(id) && state.config.nodes.includes(id)) noteInVain(state, id);
  }
  for (const id of members) state.excluded.delete(id);
  state.heard.clear();
}

function noteInVain(state: RingState, id: NodeId): void {
  const before = state.excluded.get(id);
  const times = (before?.times ?? 0) + 1;
  const factor = times < IN_VAIN_MAX ? 0 : 2 ** Math.min(times - IN_VAIN_MAX, 10);
  const backoffMs = Math.max(UNHEEDED_MS_MIN, state.config.consensusMs * factor);
  const wait = milliseconds(Math.min(UNHEEDED_MS_MAX, backoffMs));
  const lastJoin = state.heard.get(id);
  const hasAnswered = before?.hasAnswered ?? false;
  state.excluded.set(id, { times, until: instantAfter(state.now, wait), lastJoin, hasAnswered });
  if (times !== IN_VAIN_MAX || lastJoin === undefined) return;
  const text = `messages are arriving from node ${id}, but no ring can be formed with it; check that all nodes can reach each other. This node will respond less often to join messages from that node`;
  emitNote(state, 'warning', 'one-way', text);
}

/**
 * Returns true if a join from outside the ring should be answered.
 *
 * A join that lists this node belongs to an attempt in progress, which is certain to fail without an answer. Such a
 * join is therefore answered once even while its sender is being ignored. This does not apply to late joins from the
 * attempt that excluded the sender; these are recognized by their unchanged ring sequence number.
 */
export function shouldAnswerJoin(
  state: RingState,
  { sender, processors, ringSeq }: JoinMessage,
): boolean {
  if (shouldInviteNode(state, sender)) return true;
  const excluded = state.excluded.get(sender);
  if (excluded === undefined || excluded.hasAnswered) return false;
  const isNew = processors.includes(state.config.self) && ringSeq > (excluded.lastJoin ?? NO_JOIN);
  if (isNew) excluded.hasAnswered = true;
  return isNew;
}

/**
 * Returns true if a node outside the ring should be invited. A node that has not been heard from before is always
 * invited.
 */
export function shouldInviteNode(state: RingState, id: NodeId): boolean {
  const excluded = state.excluded.get(id);
  if (excluded?.lastJoin === undefined) return true;
  if (state.now < excluded.until) return false;
  excluded.hasAnswered = false;
  return true;
}
