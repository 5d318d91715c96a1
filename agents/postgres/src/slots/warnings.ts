/** Warnings about the operator's replication slots. */
import type { PostgresView } from '../election/election.ts';
import {
  isAgentSlot,
  isOperatorSlot,
  isUsableFailoverSlot,
  type PostgresSlot,
  supportsFailoverSlots,
} from './facts.ts';
import { formatMegabytes, MEGABYTE, type PostgresWorld } from '../world.ts';

type Reporter = Pick<PostgresWorld, 'warn'>;

export type ServerSlots = {
  readonly slots: readonly PostgresSlot[];
  readonly settings: Readonly<Record<string, string>>;
};

const DROP = "SELECT pg_drop_replication_slot('NAME') on this node";

export function warnOfRetainedWal(
  { warn }: Reporter,
  { slots, settings }: ServerSlots,
  { limitBytes, isStandby }: { readonly limitBytes: number; readonly isStandby: boolean },
): void {
  const configured = Number(settings['max_slot_wal_keep_size']) * MEGABYTE;
  const busyBytes = Math.min(limitBytes, configured > 0 ? configured : Infinity) / 2;
  // The client of an unused slot on a standby has probably followed the primary to the other node.
  const idleBytes = isStandby ? -1 : Number(settings['max_wal_size']) * MEGABYTE;
  const isCopy = ({ isSynced }: PostgresSlot): boolean => isStandby && isSynced === true;
  const own = slots.filter((slot) => !isAgentSlot(slot));
  const retaining = own.flatMap((slot) => {
    const { name, pid, retainedBytes, isLost } = slot;
    if (retainedBytes === null || isLost === true) return [];
    const isIdle = pid === null && !isCopy(slot);
    if (retainedBytes <= Math.min(busyBytes, isIdle ? idleBytes : Infinity)) return [];
    const size = formatMegabytes(Math.max(0, retainedBytes));
    return [`${name} (${size}${isIdle ? ', no client' : ''})`];
  });
  if (retaining.length > 0)
    warn(
      'slot-retention',
      `replication slots retain WAL: ${retaining.join(', ')}; let their clients catch up, or run ${DROP}`,
    );
  const lost = own.filter((slot) => slot.isLost === true && !isCopy(slot));
  if (lost.length > 0)
    warn(
      'slot-invalid',
      `replication slots are no longer usable: ${listNames(lost)}; run ${DROP}, and resynchronize their clients`,
    );
}

/** Returns the failover slots of the primary that a standby which may be promoted does not have yet. */
export function findUnsynchronizedSlots(
  slots: readonly PostgresSlot[],
  { self, states, reports }: Pick<PostgresView, 'self' | 'states' | 'reports'>,
): readonly PostgresSlot[] {
  const copies = [...states]
    .filter(([node, state]) => node !== self && state === 'complete')
    .map(([node]) => reports.get(node)?.failoverSlots ?? []);
  return slots.filter(
    (slot) => isUsableFailoverSlot(slot) && copies.some((names) => !names.includes(slot.name)),
  );
}

export function warnOfSlotsLostInFailover(
  { warn }: Reporter,
  { slots, settings }: ServerSlots,
  unsynchronized: readonly PostgresSlot[],
): void {
  const local = slots.filter((s) => isOperatorSlot(s) && s.isLogical && s.isFailover !== true);
  const fix = supportsFailoverSlots(settings)
    ? '; set the option failover = true on their subscriptions'
    : '';
  if (local.length > 0)
    warn(
      'logical-slots',
      `logical replication slots do not survive a failover: ${listNames(local)}${fix}`,
    );
  if (unsynchronized.length > 0)
    warn(
      'slot-sync',
      `a failover would lose logical slots that are not on every standby yet: ${listNames(unsynchronized)}; if this persists, check that their clients are reading and that the standbys have wal_level = logical`,
    );
}

function listNames(slots: readonly PostgresSlot[]): string {
  return slots.map(({ name }) => name).join(', ');
}
