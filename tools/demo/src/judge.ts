/** Pure functions that check the demonstration's invariants against the journals and records. */
import type { DemoServiceJournalEntry } from './journal.ts';
import { BEAT_MS } from './journal.ts';

/** One run of the service, from its first journal entry until its confirmed end. */
export type ServiceInstance = {
  readonly node: string;
  readonly pid: number;
  readonly startedAt: number;
  /** The time of the confirmed end, or undefined if the instance may still be running. */
  readonly endedAt: number | undefined;
  readonly lastSeenAt: number;
};

/** An event that ends an instance without a `stop` entry: a power cut, or a kill of that process. */
export type DemoInstanceEndProof =
  | { readonly kind: 'power-off'; readonly node: string; readonly at: number }
  | { readonly kind: 'killed'; readonly pid: number; readonly at: number };

export type InstanceOverlap = {
  readonly first: ServiceInstance;
  readonly second: ServiceInstance;
  readonly byMs: number;
};

/**
 * Returns the instances in start order. An instance ends at its `stop` entry, or else at the first power cut or kill
 * after its last entry. A power cut or kill does not count if the instance wrote another entry afterward.
 */
export function demoInstancesInJournal(
  journal: readonly DemoServiceJournalEntry[],
  proofs: readonly DemoInstanceEndProof[],
): ServiceInstance[] {
  const lives: DemoServiceJournalEntry[][] = [];
  const latest = new Map<string, DemoServiceJournalEntry[]>();
  for (const entry of journal) {
    if (entry.kind === 'refused') continue;
    const key = `${entry.node} ${entry.pid}`;
    let life = latest.get(key);
    // The kernel reuses PIDs, so every `start` entry begins a new instance.
    if (life === undefined || entry.kind === 'start') {
      life = [];
      lives.push(life);
      latest.set(key, life);
    }
    life.push(entry);
  }
  return lives
    .map((life) => instanceOf(life, proofs))
    .filter((instance) => instance !== undefined)
    .sort((a, b) => a.startedAt - b.startedAt);
}

function instanceOf(
  life: readonly DemoServiceJournalEntry[],
  proofs: readonly DemoInstanceEndProof[],
): ServiceInstance | undefined {
  const [first] = life;
  const last = life.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const { node, pid, at: startedAt } = first;
  const lastSeenAt = last.at;
  const over = proofs
    .filter((proof) => (proof.kind === 'killed' ? proof.pid === pid : proof.node === node))
    .map((proof) => proof.at)
    .filter((at) => at >= lastSeenAt);
  const endedAt = last.kind === 'stop' ? lastSeenAt : over.sort((a, b) => a - b)[0];
  return { node, pid, startedAt, endedAt, lastSeenAt };
}

/** Returns every pair of instances in which the second started before the confirmed end of the first. */
export function demoInstanceOverlaps(instances: readonly ServiceInstance[]): InstanceOverlap[] {
  const found: InstanceOverlap[] = [];
  instances.forEach((second, index) => {
    for (const first of instances.slice(0, index)) {
      const end = first.endedAt ?? Infinity;
      if (end <= second.startedAt) continue;
      const until = Math.min(end, second.endedAt ?? second.lastSeenAt + BEAT_MS);
      found.push({ first, second, byMs: until - second.startedAt });
    }
  });
  return found;
}

/** Returns the entries of instances that found the service's address in use, which proves that two ran at once. */
export function demoAddressConflicts(
  journal: readonly DemoServiceJournalEntry[],
): DemoServiceJournalEntry[] {
  return journal.filter((entry) => entry.kind === 'refused');
}

/** One client request: its start time, its end time, and whether it got a response. */
export type DemoProbeSample = {
  readonly from: number;
  readonly to: number;
  readonly isServed: boolean;
};

/**
 * Returns the longest outage within the window in milliseconds, measured from the last response before it to the
 * first response after it. An outage that lasts until the end of the window is counted up to that point.
 */
export function longestOutageMs(
  samples: readonly DemoProbeSample[],
  from: number,
  to: number,
): number {
  let longest = 0;
  let servedAt = from;
  let isBroken = false;
  for (const sample of samples) {
    if (sample.to < from || sample.to > to) continue;
    if (!sample.isServed) {
      isBroken = true;
      continue;
    }
    if (isBroken) longest = Math.max(longest, sample.to - servedAt);
    servedAt = sample.to;
    isBroken = false;
  }
  return isBroken ? Math.max(longest, to - servedAt) : longest;
}
