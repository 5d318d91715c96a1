/** The invariants that one member of the ring can check on its own (T9). */
import { InvariantError } from '@holdfast/base';
import type { RingState } from './state.ts';

/**
 * Checks the invariants that no datagram can violate, in constant time. The ring thread runs this check after every
 * step, before it delivers or sends anything.
 */
export function checkRingRuntimeInvariants({ store }: RingState): void {
  const { freed, delivered, aru, high, stable, lastSafe } = store;
  if (freed > delivered || delivered > aru || aru > high)
    throw new InvariantError(
      `messages are received, delivered and freed in that order: highest ${high}, received ${aru}, delivered ${delivered}, freed ${freed}`,
    );
  if (lastSafe <= delivered && lastSafe > stable)
    throw new InvariantError(
      `a safe message is delivered only after all members have it: message ${lastSafe} delivered, all members have ${stable}`,
    );
}

/** Checks all invariants of the ring. */
export function checkRingInvariants(state: RingState): void {
  checkRingRuntimeInvariants(state);
  checkRetainedMessages(state);
  checkRingNumbers(state);
  const { phase, failed, config, hasLeft } = state;
  if (failed.has(config.self) && !hasLeft)
    throw new InvariantError(`a node never counts itself as failed: node ${config.self}`);
  if (phase.kind === 'operational') checkOperational(state, phase.isHolding);
}

function checkRetainedMessages({ store }: RingState): void {
  const { messages, freed, aru, high, stable } = store;
  if (stable > aru)
    throw new InvariantError(
      `a message counts as received by all members only if this node has it: all members have ${stable}, this node has ${aru}`,
    );
  if (messages.size < aru - freed || messages.size > high - freed)
    throw new InvariantError(
      `a message is kept for retransmission until it is freed: ${messages.size} kept, highest ${high}, received ${aru}, freed ${freed}`,
    );
}

/** T9.3, T9.10: a restarted node must not use a ring number again. */
function checkRingNumbers({ phase, store, ringSeq, maxRingSeq }: RingState): void {
  let { ringId } = store;
  if (phase.kind === 'commit') ({ ringId } = phase);
  if (phase.kind === 'recovery') ({ ringId } = phase.recovery.store);
  if (ringId.seq > ringSeq || ringSeq > maxRingSeq)
    throw new InvariantError(
      `a ring number is stored before it is used: ring ${ringId.seq}, stored ${ringSeq}, highest seen ${maxRingSeq}`,
    );
  if (ringId !== store.ringId && ringId.seq <= store.ringId.seq)
    throw new InvariantError(
      `a new ring has a higher number than the installed one: ring ${ringId.seq} after ${store.ringId.seq}`,
    );
}

function checkOperational(state: RingState, isHolding: boolean): void {
  const { members, config, store, isVoid, timers } = state;
  const { representative, seq } = store.ringId;
  if (!members.includes(config.self) || members[0] !== representative)
    throw new InvariantError(
      `a ring contains this node and starts with its representative: ring ${representative}.${seq} has ${members.join(', ')}`,
    );
  if (isVoid) throw new InvariantError(`a ring does not continue after a freeze: ring ${seq}`);
  if (timers.token === undefined)
    throw new InvariantError(`the token timeout runs while a ring is operational: ring ${seq}`);
  if (isHolding && (representative !== config.self || timers.hold === undefined))
    throw new InvariantError(
      `only the representative holds the token, and for a limited time: node ${config.self} in ring ${representative}.${seq}`,
    );
}
