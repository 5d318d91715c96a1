/**
 * Nodes with which no ring forms, though they are heard: a cable that carries one way, or two members that
 * do not hear each other. Each attempt costs everybody a consensus time, so their joins are answered more
 * and more rarely, and the ring works in between (T1.92).
 */
import { instantAfter, milliseconds, type NodeId } from '@holdfast/base';
import type { TotemJoin } from './message.ts';
import { emitTotemNote } from './outbox.ts';
import type { RingState } from './state.ts';

/** Failed attempts before a node's joins are answered less often. */
const IN_VAIN_MAX = 3;
/** Longest time in which a node's joins are ignored. */
const UNHEEDED_MS_MAX = 30_000;

/** Heard, but with other things than joins. */
export const NO_TOTEM_JOIN = -1;

/** A ring is installed: who was to be in it and is not, was asked in vain once more. */
export function noteTotemExclusion(state: RingState, members: readonly NodeId[]): void {
  for (const id of new Set([...state.processors, ...state.failed])) {
    // Joins may name nodes that nobody has configured; those are not recorded.
    if (!members.includes(id) && state.config.nodes.includes(id)) noteInVain(state, id);
  }
  for (const id of members) state.excluded.delete(id);
  state.heard.clear();
}

function noteInVain(state: RingState, id: NodeId): void {
  const before = state.excluded.get(id);
  const times = (before?.times ?? 0) + 1;
  const factor = times < IN_VAIN_MAX ? 0 : 2 ** Math.min(times - IN_VAIN_MAX, 10);
  const wait = milliseconds(Math.min(UNHEEDED_MS_MAX, state.config.consensusMs * factor));
  const lastJoin = state.heard.get(id);
  const hasAnswered = before?.hasAnswered ?? false;
  state.excluded.set(id, { times, until: instantAfter(state.now, wait), lastJoin, hasAnswered });
  if (times !== IN_VAIN_MAX || lastJoin === undefined) return;
  const text = `messages arrive from node ${id}, but no ring can be formed with it; check that every node can reach every other. Its join messages will be answered less often`;
  emitTotemNote(state, 'warning', 'one-way', text);
}

/**
 * Whether a join from outside the ring is worth an answer. One that counts on us comes from an attempt
 * under way, which fails for sure if we do not answer; so it is answered once while its sender is otherwise
 * ignored. Not so the rest of the attempt in which we left its sender out: until that is over, its ring
 * sequence does not change.
 */
export function shouldAnswerTotemJoin(
  state: RingState,
  { sender, processors, ringSeq }: TotemJoin,
): boolean {
  if (shouldInviteTotemNode(state, sender)) return true;
  const excluded = state.excluded.get(sender);
  if (excluded === undefined || excluded.hasAnswered) return false;
  const isNew =
    processors.includes(state.config.self) && ringSeq > (excluded.lastJoin ?? NO_TOTEM_JOIN);
  if (isNew) excluded.hasAnswered = true;
  return isNew;
}

/** Whether a node outside the ring is worth asking; one that was not heard before always is. */
export function shouldInviteTotemNode(state: RingState, id: NodeId): boolean {
  const excluded = state.excluded.get(id);
  if (excluded?.lastJoin === undefined) return true;
  if (state.now < excluded.until) return false;
  excluded.hasAnswered = false;
  return true;
}
