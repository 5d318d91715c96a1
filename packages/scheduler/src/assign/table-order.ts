/**
 * Reproduces the order in which Pacemaker iterates over a hash table of nodes (A7). This order breaks ties when nodes
 * have equal remaining capacity in different attributes, because the capacity comparison does not define an order for
 * three such nodes.
 */
import type { AllowedNodes, Cluster, AllowedNode } from '@holdfast/status';

const PRIMES = [1, 2, 3, 7, 13, 31, 61, 127, 251, 509, 1021, 2039, 4093, 8191, 16381];
const SHIFT_MIN = 3;

/** Caches the order for a table that contains every node, which most tables do. */
const ofAllNodes = new WeakMap<Cluster, readonly string[]>();

export function inHashTableOrder(cluster: Cluster, table: AllowedNodes): readonly AllowedNode[] {
  const isWhole = table.size === cluster.nodes.length;
  const known = isWhole ? ofAllNodes.get(cluster) : undefined;
  const ids = known ?? tableOf([...table.keys()]).filter((id) => id !== undefined);
  if (isWhole && known === undefined) ofAllNodes.set(cluster, ids);
  const entries: AllowedNode[] = [];
  for (const id of ids) {
    const entry = table.get(id);
    if (entry !== undefined) entries.push(entry);
  }
  return entries;
}

type Slots = (string | undefined)[];

function tableOf(ids: readonly string[]): Slots {
  let shift = SHIFT_MIN;
  let slots: Slots = new Array<undefined>(2 ** shift).fill(undefined);
  for (const [index, id] of ids.entries()) {
    slots[freeSlot(id, shift, slots)] = id;
    const count = index + 1;
    if (slots.length > count + Math.floor(count / 16)) continue;
    shift = Math.max(SHIFT_MIN, Math.floor(count * 1.333).toString(2).length);
    slots = resized(slots, shift);
  }
  return slots;
}

/** Returns the first free slot for the ID, probing in steps of 1, 2, 3, … from its home slot. */
function freeSlot(id: string, shift: number, taken: readonly unknown[]): number {
  const size = 2 ** shift;
  let slot = ((Math.imul(11, hashOf(id)) >>> 0) % (PRIMES[shift] ?? size)) % size;
  for (let step = 1; taken[slot] !== undefined && step <= size; step += 1) {
    slot = (slot + step) % size;
  }
  return slot;
}

function hashOf(id: string): number {
  let hash = 0;
  for (let at = 0; at < id.length; at += 1) {
    hash = (Math.imul(hash, 31) + id.charCodeAt(at)) >>> 0;
  }
  return hash < 2 ? 2 : hash;
}

/**
 * Rehashes the table as an in-place resize would: if an entry's new slot is occupied, the displaced entry is moved
 * next.
 */
function resized(old: Slots, shift: number): Slots {
  const waiting = [...old];
  const moved: Slots = new Array<undefined>(2 ** shift).fill(undefined);
  for (let index = 0; index < old.length; index += 1) {
    let id = waiting[index];
    waiting[index] = undefined;
    while (id !== undefined) {
      const slot = freeSlot(id, shift, moved);
      moved[slot] = id;
      id = waiting[slot];
      waiting[slot] = undefined;
    }
  }
  return moved;
}
