/**
 * The attributes of tickets, and the rule that merges the copies of several members.
 *
 * Each attribute has a version vector, which shows whether one copy was written with knowledge of another. If so, the
 * later copy wins. Otherwise the copies were written in separate partitions, and the one that keeps resources from
 * running wins. A deleted attribute is kept with a null value, so that an absent node cannot bring it back.
 */
import type { TicketState } from '@holdfast/cib';

/** A daemon that has written a value, and the number of its latest write. */
export type TicketWrite = readonly [writer: string, serial: number];

export type TicketValue = {
  readonly ticket: string;
  readonly name: string;
  /** `granted` and `standby` are `true` or `false`. Null if the attribute was deleted. */
  readonly value: string | null;
  /** The version vector, with the most recent writer last. */
  readonly writes: readonly TicketWrite[];
};

export type TicketChange = {
  readonly ticket: string;
  /** The new values by attribute name. Null deletes an attribute. */
  readonly values: Readonly<Record<string, string | null>>;
};

/** Dropping the oldest writers can only make two copies look concurrent, which is resolved in the safe direction. */
const WRITERS_MAX = 32;

export function ticketValueKey({ ticket, name }: Pick<TicketValue, 'ticket' | 'name'>): string {
  return `${ticket} ${name}`;
}

export function isTicketGrant({ name, value }: Pick<TicketValue, 'name' | 'value'>): boolean {
  return name === 'granted' && value === 'true';
}

function isRestrictive({ name, value }: TicketValue): boolean {
  return name === 'granted' ? value !== 'true' : name === 'standby' && value === 'true';
}

function hasSeen({ writes }: TicketValue, other: TicketValue): boolean {
  const serials = new Map(writes);
  return other.writes.every(([writer, serial]) => (serials.get(writer) ?? 0) >= serial);
}

function joinWrites(writes: readonly TicketWrite[]): readonly TicketWrite[] {
  const serials = new Map<string, number>();
  for (const [writer, serial] of writes) {
    const highest = Math.max(serial, serials.get(writer) ?? 0);
    serials.delete(writer);
    serials.set(writer, highest);
  }
  return [...serials].slice(-WRITERS_MAX);
}

function sorted(byKey: ReadonlyMap<string, TicketValue>): readonly TicketValue[] {
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
}

export function withTicketChange(
  before: readonly TicketValue[],
  { ticket, values }: TicketChange,
  write: TicketWrite,
): readonly TicketValue[] {
  const byKey = new Map(before.map((each) => [ticketValueKey(each), each]));
  for (const [name, value] of Object.entries(values)) {
    const key = ticketValueKey({ ticket, name });
    const writes = joinWrites([...(byKey.get(key)?.writes ?? []), write]);
    byKey.set(key, { ticket, name, value, writes });
  }
  return sorted(byKey);
}

/** Merges the copies of all attributes. If safety does not decide between concurrent copies, the first one wins. */
export function mergeTicketValues(copies: readonly TicketValue[]): readonly TicketValue[] {
  const groups = new Map<string, TicketValue[]>();
  for (const copy of copies)
    groups.set(ticketValueKey(copy), [...(groups.get(ticketValueKey(copy)) ?? []), copy]);
  const merged = new Map<string, TicketValue>();
  for (const [key, group] of groups) {
    const latest = group.filter(
      (copy) => !group.some((other) => hasSeen(other, copy) && !hasSeen(copy, other)),
    );
    const winner = latest.find(isRestrictive) ?? latest[0];
    if (winner === undefined) continue;
    const writes = joinWrites([...latest, winner].flatMap((each) => each.writes));
    merged.set(key, { ...winner, writes });
  }
  return sorted(merged);
}

/** Returns the tickets as they appear in the status section. */
export function ticketStatesOf(values: readonly TicketValue[]): readonly TicketState[] {
  const tickets = new Map<string, Map<string, string>>();
  for (const { ticket, name, value } of values)
    if (value !== null)
      tickets.set(ticket, (tickets.get(ticket) ?? new Map<string, string>()).set(name, value));
  return [...tickets].map(([id, all]) => {
    const {
      granted,
      standby,
      'last-granted': lastGranted,
      ...attributes
    } = Object.fromEntries(all);
    return {
      id,
      granted: granted === 'true',
      standby: standby === 'true',
      lastGranted,
      attributes,
    };
  });
}
