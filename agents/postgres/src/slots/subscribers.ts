/**
 * Keeps the clients of failover slots behind every standby that may be promoted. Otherwise a subscriber could have
 * changes that the next primary lacks, and would skip that primary's changes up to its own WAL location.
 *
 * A standby's slot is added to synchronized_standby_slots before the standby is recorded as complete, and is removed
 * after it has been recorded as outdated.
 */
import type { PostgresConfiguration } from '../server/configuration.ts';
import {
  changePostgresSettings,
  executePostgres,
  type PostgresProcess,
  selectJsonObject,
} from '../server/query.ts';
import { isManagedPostgresSlot, supportsFailoverSlots } from './facts.ts';
import { postgresSlotName } from './slots.ts';
import type { PostgresWorld } from '../world.ts';

type Primary = { readonly server: PostgresProcess; readonly configuration: PostgresConfiguration };

export type AwaitedSlotFacts = {
  /** The value of synchronized_standby_slots. */
  readonly current: string;
  /** The physical slots, each with the name of the standby that is using it. */
  readonly slots: readonly { readonly name: string; readonly node: string | null }[] | null;
};

const SLOTS_AND_SENDERS = 'pg_replication_slots left join pg_stat_replication on pid = active_pid';
const AWAITED_SLOT_FACTS = selectJsonObject({
  current: "current_setting('synchronized_standby_slots')",
  slots: `(select json_agg(json_build_object('name', slot_name, 'node', application_name))
    from ${SLOTS_AND_SENDERS} where slot_type = 'physical' and not temporary)`,
});
const BEHIND_SUBSCRIBERS = `select application_name from pg_stat_replication where flush_lsn <
  (select max(greatest(confirmed_flush_lsn, sent_lsn)) from ${SLOTS_AND_SENDERS} where failover)`;

/** Returns the value for synchronized_standby_slots. A slot that does not exist would block subscribers forever. */
export function awaitedSlotNames(facts: AwaitedSlotFacts, nodes: readonly string[]): string {
  const slots = facts.slots ?? [];
  const listed = facts.current.split(',').map((name) => name.trim());
  const awaited = nodes.flatMap((node) => {
    const own =
      slots.find((slot) => slot.node === node) ??
      slots.find(({ name }) => name === postgresSlotName(node));
    // The node may have been using one of the operator's slots before it disconnected.
    return own ?? slots.filter(({ name }) => !isManagedPostgresSlot(name) && listed.includes(name));
  });
  return [...new Set(awaited.map(({ name }) => name))].sort().join(',');
}

/** Makes subscribers wait for exactly these standbys. */
export async function holdSubscribersBehind(
  world: PostgresWorld,
  { server, configuration }: Primary,
  nodes: readonly string[],
): Promise<void> {
  if (!supportsFailoverSlots(configuration.settings)) return;
  const answer = await executePostgres(world, server, AWAITED_SLOT_FACTS);
  // The cast is safe because the query defines the object's fields.
  const facts = JSON.parse(answer) as AwaitedSlotFacts;
  const names = awaitedSlotNames(facts, nodes);
  if (names === facts.current) return;
  await changePostgresSettings(world, server, { synchronized_standby_slots: names });
  world.log('info', `synchronized_standby_slots was '${facts.current}' and is now '${names}'`);
}

/** Returns the standbys that lack WAL which has already been decoded for a subscriber. */
export async function findStandbysBehindSubscribers(
  world: PostgresWorld,
  { server, configuration }: Primary,
): Promise<readonly string[]> {
  if (!supportsFailoverSlots(configuration.settings)) return [];
  return (await executePostgres(world, server, BEHIND_SUBSCRIBERS)).split('\n');
}
