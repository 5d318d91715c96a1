/** A subscriber of logical replication, and the synchronization of its slot to the standbys. */
import { hasRecord, lastRecord, type WalRecord } from './data.ts';
import type { Server } from './server.ts';

export const SUBSCRIBER_SLOT = 'orders';

export class Subscriber {
  /** The last record that has been decoded through a failover slot. */
  received: WalRecord | undefined;
  isConnected = true;

  advance(server: Server): void {
    if (server.isStandby) synchronizeSlot(server);
    else if (this.isConnected && server.isWritable()) this.#read(server);
  }

  /** If a failover has lost the slot, the administrator creates it again. */
  #read({ data, settings }: Server): void {
    const awaited = settings['synchronized_standby_slots'];
    const kind = awaited === undefined ? 'logical' : 'failover';
    const { end } = lastRecord(data);
    const slot = data.slots.getOrInsert(SUBSCRIBER_SLOT, { kind, isSynced: false, restart: end });
    if (slot.restart < data.oldest) return;
    const names = (awaited ?? '').split(',').filter((name) => name !== '');
    const limit = Math.min(end, ...names.map((name) => data.slots.get(name)?.restart ?? 0));
    if (limit <= slot.restart) return;
    slot.restart = limit;
    if (kind === 'failover') this.received = data.wal.findLast((each) => each.end <= limit);
  }

  isAheadOf({ data }: Server): boolean {
    return this.received !== undefined && !hasRecord(data, this.received);
  }
}

function synchronizeSlot({ data, settings, receiver }: Server): void {
  if (settings['sync_replication_slots'] !== 'on' || receiver === undefined) return;
  if (data.slots.get(SUBSCRIBER_SLOT)?.isSynced === false) return;
  const original = receiver.sender.data.slots.get(SUBSCRIBER_SLOT);
  if (original === undefined) data.slots.delete(SUBSCRIBER_SLOT);
  else data.slots.set(SUBSCRIBER_SLOT, { ...original, isSynced: true });
}
