/**
 * Tracks whether this node's view is still valid.
 *
 * If a node is stalled for longer than the token timeout (a stopped process or a paused machine), the other nodes may
 * have removed it from the membership. Before acting on any input, the node therefore asks the ring whether its view
 * is still valid. If the view is invalid, the resource and fencing operations requested in it are refused, and nothing
 * is started until the members have agreed on a new view.
 */
import { formatDuration, type Instant, milliseconds, note } from '@holdfast/base';
import type { NodeEffect, NodeInput } from './protocol.ts';

type Trust =
  | { readonly kind: 'sure' }
  /** A check with the ring is in progress. Inputs are queued until the result arrives. */
  | { readonly kind: 'asking'; readonly awayMs: number; readonly kept: NodeInput[] }
  /** All rings up to this sequence number are invalid. The members must agree on a later ring. */
  | { readonly kind: 'void'; readonly upTo: number };

/** The part of the node state that this module uses. */
export type ViewTrust = {
  trust: Trust;
  /** Time of the last step, or undefined before the first step. */
  lastStepAt: Instant | undefined;
  /** Sequence number of the most recent ring reported to this node. */
  ringSeq: number;
};

/** Returns true if the input may be processed now, or false if it was queued until the ring responds. */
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

/**
 * Handles the result of the view check and returns the queued inputs, to be processed in order. If `isVoid` is true,
 * the caller must first refuse all pending work.
 */
export function onViewChecked(
  state: ViewTrust,
  voidUpTo: number,
  out: NodeEffect[],
): { readonly kept: readonly NodeInput[]; readonly isVoid: boolean } {
  const { trust } = state;
  if (trust.kind !== 'asking') return { kept: [], isVoid: false };
  const isVoid = state.ringSeq <= voidUpTo;
  state.trust = isVoid ? { kind: 'void', upTo: voidUpTo } : { kind: 'sure' };
  // Before its first ring, a node receives no inputs while it waits for its peers. That is not a freeze.
  if (isVoid && state.ringSeq > 0) {
    const text = `this node was frozen for ${formatDuration(milliseconds(trust.awayMs))}: operations requested before the freeze will be refused, and nothing will be started until the members agree on a new membership`;
    out.push(note('warning', 'frozen', text));
  }
  return { kept: trust.kept, isVoid };
}
