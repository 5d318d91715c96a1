/**
 * Whether this node's view still holds. A node that was not run for longer than the token time (a stopped
 * process, a paused machine) may have been removed by the others meanwhile: before it acts on anything, it
 * asks the ring whether its view still stands. If not, operations and fences that were ordered in it are
 * refused, and nothing is begun before the members have agreed on a new view.
 */
import { formatDuration, type Instant, milliseconds, note } from '@holdfast/base';
import type { NodeEffect, NodeInput } from './protocol.ts';

type Trust =
  | { readonly kind: 'sure' }
  /** The ring is being asked; what comes in meanwhile waits for the answer. */
  | { readonly kind: 'asking'; readonly awayMs: number; readonly kept: NodeInput[] }
  /** Every ring up to this sequence is over; a later one is to be agreed on. */
  | { readonly kind: 'void'; readonly upTo: number };

/** What this file needs to know of a node. */
export type ViewTrust = {
  trust: Trust;
  /** When it was last run; undefined: it has just been made. */
  lastStepAt: Instant | undefined;
  /** Sequence of the ring it was last told of. */
  ringSeq: number;
};

/** True where the input may be taken now; false where it is kept until the ring has answered. */
export function isViewTrusted(
  state: ViewTrust & { readonly config: { readonly frozenAfterMs?: number | undefined } },
  input: NodeInput,
  now: Instant,
  out: NodeEffect[],
): boolean {
  const awayMs = now - (state.lastStepAt ?? now);
  state.lastStepAt = now;
  if (state.trust.kind !== 'asking') {
    if (awayMs <= (state.config.frozenAfterMs ?? Infinity)) return true;
    state.trust = { kind: 'asking', awayMs, kept: [] };
    out.push({ kind: 'check-view' });
  }
  state.trust.kept.push(input);
  return false;
}

/** The ring's answer. What was kept may be taken now, in its order; `isVoid`: after refusing what waits. */
export function onViewChecked(
  state: ViewTrust,
  voidUpTo: number,
  out: NodeEffect[],
): { readonly kept: readonly NodeInput[]; readonly isVoid: boolean } {
  const { trust } = state;
  if (trust.kind !== 'asking') return { kept: [], isVoid: false };
  const isVoid = state.ringSeq <= voidUpTo;
  state.trust = isVoid ? { kind: 'void', upTo: voidUpTo } : { kind: 'sure' };
  if (isVoid) {
    const text = `this node was frozen for ${formatDuration(milliseconds(trust.awayMs))}: operations requested before that are refused, and nothing is started until the members agree on a new membership`;
    out.push(note('warning', 'frozen', text));
  }
  return { kept: trust.kept, isVoid };
}
