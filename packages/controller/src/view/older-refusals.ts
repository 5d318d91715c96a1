/**
 * Converts the rejection of a proposal to and from the `prepared` command. Versions 0.1.0 and 0.2.0 mark a stale
 * proposal only by a prefix in the text, so the prefix is part of the protocol and must not be changed.
 */
import type { CibProposalRefusal } from '../store/apply-proposals.ts';

type SentRefusal = { readonly fault: string; readonly staleReason?: string | undefined };

const STALE_PREFIX = 'stale: ';

export function encodeProposalRefusal({ fault, isStale }: CibProposalRefusal): {
  readonly fault: string;
  readonly staleReason?: string;
} {
  return isStale ? { fault: `${STALE_PREFIX}${fault}`, staleReason: fault } : { fault };
}

export function decodeProposalRefusal({ fault, staleReason }: SentRefusal): CibProposalRefusal {
  if (staleReason !== undefined) return { fault: staleReason, isStale: true };
  const isStale = fault.startsWith(STALE_PREFIX);
  return { fault: isStale ? fault.slice(STALE_PREFIX.length) : fault, isStale };
}
