/** Stores the messages of one ring until all members have them. */
import type { McastMessage } from './message.ts';
import type { RingMessageStore } from './state.ts';

/** Maximum distance of a sequence number from the last freed one (T1.12). Higher numbers are invalid. */
export const STORE_WINDOW = 16_384;

function isInWindow(store: RingMessageStore, seq: number): boolean {
  return seq > 0 && seq <= store.freed + STORE_WINDOW;
}

/** Stores a message of this ring. Returns false if it is a duplicate or outside the window. */
export function storeMessage(store: RingMessageStore, message: McastMessage): boolean {
  const { seq } = message;
  if (seq <= store.freed || !isInWindow(store, seq) || store.messages.has(seq)) return false;
  store.high = Math.max(store.high, seq);
  store.messages.set(seq, message);
  if (message.isSafe) store.lastSafe = Math.max(store.lastSafe, seq);
  while (store.messages.has(store.aru + 1)) store.aru += 1;
  return true;
}

/** Frees the messages that have been present on all members for a full rotation (T1.20). */
export function freeMessages(store: RingMessageStore, upTo: number): void {
  const limit = Math.min(upTo, store.delivered);
  while (store.freed < limit) {
    store.freed += 1;
    store.messages.delete(store.freed);
  }
}
