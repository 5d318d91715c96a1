/** The invariants of the arbitrator client. */
import { InvariantError } from '@holdfast/base';
import type { QdeviceClientState } from './state.ts';

/** Checks the invariants that no server or reload can violate. The daemon runs this check after every step. */
export function checkQdeviceClientRuntimeInvariants(state: QdeviceClientState): void {
  const { told, ring, phase, vote, grace } = state;
  if (told?.cast !== 'yes') return;
  if (told.ringSeq !== ring?.id.seq)
    throw new InvariantError(
      `the arbitrator's vote counts only in the ring to which it was granted: granted to ring ${told.ringSeq}`,
    );
  const isGranted = phase.kind === 'ready' && vote === 'ack';
  if (!isGranted && grace?.vote?.ringSeq !== told.ringSeq)
    throw new InvariantError(
      `the arbitrator's vote counts only if the server has granted it: ring ${told.ringSeq}, connection ${phase.kind}, vote ${vote ?? 'none'}`,
    );
}

/** Checks all invariants of the arbitrator client. */
export function checkQdeviceClientInvariants(state: QdeviceClientState): void {
  checkQdeviceClientRuntimeInvariants(state);
  const { phase, vote, wasGranted, grace, doesServerRemember } = state;
  if (phase.kind !== 'ready' && (vote !== undefined || wasGranted))
    throw new InvariantError(
      `the server's decision does not outlive its connection: connection ${phase.kind}`,
    );
  if (phase.kind === 'closing' && grace !== undefined)
    throw new InvariantError(
      `a node gives up its grace period before it closes the connection: the period ends at ${grace.until}`,
    );
  if (grace?.vote !== undefined && !doesServerRemember)
    throw new InvariantError(
      `a vote is kept during an outage only if the server stores its votes: ring ${grace.vote.ringSeq}`,
    );
  checkExpiry(state);
}

/** The limits are those of "The arbitrator's vote" in docs/internals/architecture.md, in heartbeats. */
function checkExpiry({ told, provenAt, config, doesServerExtendHold }: QdeviceClientState): void {
  if (told === undefined || provenAt === undefined) return;
  const heartbeats = (told.until - provenAt) / config.heartbeatMs;
  if (told.cast === 'yes' && heartbeats >= (doesServerExtendHold ? 2 : 1.5))
    throw new InvariantError(
      `a vote expires before the server can reassign it: ${heartbeats} heartbeats after the last contact`,
    );
  if (told.cast === 'waiting' && heartbeats >= 1.5 + 1.25)
    throw new InvariantError(
      `the grace period ends before the other partition assumes a reset: ${heartbeats} heartbeats after the last contact`,
    );
}
