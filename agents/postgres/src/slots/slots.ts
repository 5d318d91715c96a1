/** Replication slots, with which the primary retains a bounded amount of WAL for each other node. */
import { createHash } from 'node:crypto';
import { publishPostgresReport } from '../election/cluster.ts';
import type { PostgresConfiguration } from '../server/configuration.ts';
import { readDiskSpace } from '../data/disk.ts';
import type { PostgresView } from '../election/election.ts';
import type { PostgresFacts } from '../server/facts.ts';
import { changePostgresSettings, executePostgres, type PostgresProcess } from '../server/query.ts';
import {
  isAgentSlot,
  isManagedPostgresSlot,
  isOperatorSlot,
  isUsableFailoverSlot,
  MANAGED_SLOT_PREFIX,
  type PostgresSlot,
  supportsFailoverSlots,
} from './facts.ts';
import {
  findUnsynchronizedSlots,
  warnOfRetainedWal,
  warnOfSlotsLostInFailover,
} from './warnings.ts';
import { MEGABYTE, type PostgresWorld } from '../world.ts';

const NAME_MAX = 63;
const HASH_LENGTH = 8;
const DISK_SHARE = 0.25;

/** Slot names allow only lower-case letters, digits and underscores, so a hash keeps other names distinct. */
export function postgresSlotName(node: string): string {
  const plain = `${MANAGED_SLOT_PREFIX}${node.toLowerCase().replaceAll(/[^a-z0-9_]/g, '_')}`;
  if (plain === `${MANAGED_SLOT_PREFIX}${node}` && plain.length <= NAME_MAX) return plain;
  const hash = createHash('sha256').update(node).digest('hex').slice(0, HASH_LENGTH);
  return `${plain.slice(0, NAME_MAX - HASH_LENGTH - 1)}_${hash}`;
}

/** Returns this node's slot on the primary, or an empty string if it has none there. */
export function ownPostgresSlot({ self, reports }: PostgresView, primary: string): string {
  return reports.get(primary)?.slots?.includes(self) === true ? postgresSlotName(self) : '';
}

/** On a standby, a new slot retains the WAL since the last restartpoint, which pg_rewind needs for the old primary. */
export async function createPostgresSlots(
  world: PostgresWorld,
  server: PostgresProcess,
  nodes: readonly string[],
): Promise<void> {
  if (nodes.length === 0) return;
  await executePostgres(
    world,
    server,
    `select pg_create_physical_replication_slot(name, true)
      from unnest(array['${nodes.map(postgresSlotName).join("', '")}']::name[]) name
      where name not in (select slot_name from pg_replication_slots)`,
  );
}

export async function dropPostgresSlots(
  world: PostgresWorld,
  server: PostgresProcess,
  slots: readonly PostgresSlot[],
): Promise<void> {
  for (const { name, pid } of slots)
    if (pid === null)
      await executePostgres(world, server, `select pg_drop_replication_slot('${name}')`);
}

export type SlotFacts = {
  readonly slots: readonly PostgresSlot[];
  readonly senders: readonly { readonly node: string; readonly pid: number }[];
  /** The other nodes that have, or are getting, a copy of the database. */
  readonly nodes: readonly string[];
  /** The subset of `nodes` on which the resource is running. */
  readonly active: readonly string[];
  readonly limitBytes: number;
};

export type SlotPlan = {
  readonly drop: readonly PostgresSlot[];
  readonly create: readonly string[];
  readonly keep: readonly string[];
};

/** The agent creates no slot for a node that already streams through a slot created by the operator. */
export function planPostgresSlots(facts: SlotFacts): SlotPlan {
  const { slots, senders, nodes, active, limitBytes } = facts;
  const usesOtherSlot = (node: string): boolean =>
    slots.some(
      ({ name, pid }) =>
        !isManagedPostgresSlot(name) &&
        senders.some((sender) => sender.node === node && sender.pid === pid),
    );
  const wanted = nodes.filter((node) => !usesOtherSlot(node));
  const isUsable = ({ pid, isLost, retainedBytes }: PostgresSlot): boolean =>
    pid !== null || (isLost !== true && (retainedBytes ?? 0) <= limitBytes);
  const keep = wanted.filter((node) =>
    slots.some((slot) => slot.name === postgresSlotName(node) && isUsable(slot)),
  );
  const kept = keep.map(postgresSlotName);
  return {
    keep,
    drop: slots.filter((slot) => isAgentSlot(slot) && !kept.includes(slot.name)),
    create: wanted.filter((node) => active.includes(node) && !keep.includes(node)),
  };
}

type Primary = {
  readonly server: PostgresProcess;
  readonly view: PostgresView;
  readonly facts: PostgresFacts;
  readonly configuration: PostgresConfiguration;
};

export async function tendPostgresSlots(world: PostgresWorld, primary: Primary): Promise<void> {
  const { server, view, facts, configuration } = primary;
  const slots = configuration.slots ?? [];
  const limitBytes = await readSlotLimit(world);
  await reportOperatorSlots(world, primary, limitBytes);
  const active = [...view.roles.keys()].filter((node) => node !== view.self);
  const nodes = [...new Set([...view.states.keys(), ...active])].filter((n) => n !== view.self);
  const plan = planPostgresSlots({ slots, senders: facts.standbys, nodes, active, limitBytes });
  await dropPostgresSlots(world, server, plan.drop);
  let existing = plan.keep;
  try {
    await createPostgresSlots(world, server, plan.create);
    existing = [...plan.keep, ...plan.create];
  } finally {
    await publishPostgresReport(world, { slots: [...existing].sort() });
  }
  // This limit applies even when no monitor is running, but it would also invalidate the operator's slots.
  if (!slots.some(isOperatorSlot))
    await limitPostgresSlots(world, server, configuration.settings, limitBytes);
}

async function reportOperatorSlots(
  world: PostgresWorld,
  { server, view, configuration }: Primary,
  limitBytes: number,
): Promise<void> {
  const { settings } = configuration;
  const slots = configuration.slots ?? [];
  const pending = findUnsynchronizedSlots(slots, view);
  warnOfRetainedWal(world, { slots, settings }, { limitBytes, isStandby: false });
  warnOfSlotsLostInFailover(world, { slots, settings }, pending);
  if (!supportsFailoverSlots(settings)) return;
  const failoverSlots = slots.filter(isUsableFailoverSlot).map(({ name }) => name);
  await publishPostgresReport(world, { failoverSlots });
  // A new copy becomes usable when the client has read past such a record, and an idle server writes none.
  if (pending.some(({ pid }) => pid !== null))
    await executePostgres(world, server, 'select pg_log_standby_snapshot()');
}

/** Returns how many bytes of WAL a slot may retain. */
export async function readSlotLimit({ settings }: PostgresWorld): Promise<number> {
  const space = await readDiskSpace(`${settings.data}/pg_wal`);
  return settings.maxSlotBytes ?? (space?.totalBytes ?? Infinity) * DISK_SHARE;
}

/** Sets max_slot_wal_keep_size, unless it already has a value. */
export async function limitPostgresSlots(
  world: PostgresWorld,
  server: PostgresProcess,
  settings: PostgresConfiguration['settings'],
  limitBytes: number,
): Promise<void> {
  if (settings['max_slot_wal_keep_size'] !== '-1' || !Number.isFinite(limitBytes)) return;
  const limit = `${Math.ceil(limitBytes / MEGABYTE)}MB`;
  await changePostgresSettings(world, server, { max_slot_wal_keep_size: limit });
  world.log('notice', `max_slot_wal_keep_size was unlimited and is now ${limit}`);
}
